// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.AccountLogin;
import io.cairn.kernel.command.Command.LeaseCheckpoint;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.store.Bytes;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Logs hold both encodings of these commands, so neither may change. */
final class OlderFormsTest {
  record Row(Command<?> command, String own, String older) {}

  static final List<Row> ROWS =
      List.of(
          new Row(new Command.ArchiveTimeline(9), "a20600cabb01020809", "5a040a021009a20600"),
          new Row(
              new LeaseCheckpoint(List.of(new LeaseCheckpoint.Remaining(7, 30)), 2, 5),
              "a20600d2bb010a0a040807101e10021805",
              "5a0e0a0210020a0210050a040807101ea20600"),
          new Row(
              new Command.PluginLogin(new AccountLogin("f", new Account("u", List.of("r")))),
              "a20600dabb01090a01661201751a0172",
              "a20600a23f071a056600750072"));

  @ParameterizedTest
  @FieldSource("ROWS")
  void ownEncodingIsWritten(Row row) {
    Bytes encoded = CommandCodec.encode(0, Identity.ANONYMOUS, row.command());

    assertThat(HexFormat.of().formatHex(encoded.toByteArray())).isEqualTo(row.own());
  }

  @ParameterizedTest
  @FieldSource("ROWS")
  void bothEncodingsAreRead(Row row) {
    assertThat(decode(row.own())).isEqualTo(row.command());
    assertThat(decode(row.older()))
        .isEqualTo(
            row.command() instanceof Command.PluginLogin(var login)
                ? new Command.Auth(login.request())
                : row.command());
  }

  private static Command<?> decode(String hex) {
    return CommandCodec.decode(Bytes.of(HexFormat.of().parseHex(hex))).command();
  }
}
