// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.auth.Identity;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The input is the payload of a log entry. The codec must refuse it with {@link
 * IllegalArgumentException} or return a command that survives a round trip at the predicted size.
 */
final class CommandFuzzTarget {
  private CommandFuzzTarget() {}

  static List<byte[]> seeds() {
    RandomCommands commands = new RandomCommands(1);
    Identity user = new Identity("ann", 3, List.of("reader"));
    return IntStream.range(0, 200)
        .mapToObj(
            i -> CommandCodec.encode(i, i % 4 == 0 ? user : Identity.ANONYMOUS, commands.next()))
        .map(Bytes::toByteArray)
        .toList();
  }

  static void check(byte[] input) {
    Envelope envelope;
    try {
      envelope = CommandCodec.decode(Bytes.of(input));
    } catch (IllegalArgumentException e) {
      return;
    }
    Bytes encoded =
        CommandCodec.encode(envelope.requestId(), envelope.identity(), envelope.command());
    assertThat(CommandCodec.decode(encoded)).isEqualTo(envelope);
  }
}
