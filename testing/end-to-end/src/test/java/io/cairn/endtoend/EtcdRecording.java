// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.zip.CRC32;

/**
 * The responses of etcd 3.7.1 to a fixed sequence of requests, as one checksum per hundred
 * responses. They are recorded because Debian and conda-forge package only older releases.
 *
 * <p>With {@code -Dcairn.record=true} and that release in {@code PATH}, a test sends its requests
 * to both servers, shows the first difference, and records the checksums again.
 */
final class EtcdRecording {
  private static final String VERSION = "3.7.1";
  private static final int RESPONSES_PER_CHECKSUM = 100;
  private static final Path RECORDINGS = Path.of("src/test/resources/io/cairn/endtoend");

  /** A request, and its response without the parts that differ between two servers. */
  record Exchange(Object request, String response) {}

  private EtcdRecording() {}

  /** Runs {@code requests} on a new Cairn server, and compares the responses with a recording. */
  static void assertSameResponses(
      String name, Path directory, Function<GrpcClient, List<Exchange>> requests, String... flags)
      throws Exception {
    Path recording = RECORDINGS.resolve("etcd-responses-" + name + ".txt");
    List<Exchange> ours = run(ServerProcess.Kind.CAIRN, directory, requests, flags);
    if (Boolean.getBoolean("cairn.record")) {
      List<Exchange> theirs = run(ServerProcess.Kind.ETCD, directory, requests, flags);
      for (int i = 0; i < theirs.size(); i++) {
        assertThat(ours.get(i).response())
            .as("response %d, to %s", i, ours.get(i).request())
            .isEqualTo(theirs.get(i).response());
      }
      Files.write(recording, checksums(theirs));
    }
    assertThat(checksums(ours))
        .as("run with -Dcairn.record=true to see the responses that differ")
        .containsExactlyElementsOf(Files.readAllLines(recording));
  }

  private static List<Exchange> run(
      ServerProcess.Kind kind,
      Path directory,
      Function<GrpcClient, List<Exchange>> requests,
      String... flags)
      throws Exception {
    try (ServerProcess server = ServerProcess.start(kind, directory.resolve(kind.name()), flags);
        GrpcClient client = new GrpcClient(server.port())) {
      if (kind == ServerProcess.Kind.ETCD) {
        assertThat(client.maintenance().status(StatusRequest.getDefaultInstance()).getVersion())
            .as("the version of etcd")
            .isEqualTo(VERSION);
      }
      return requests.apply(client);
    }
  }

  private static List<String> checksums(List<Exchange> exchanges) {
    List<String> responses = exchanges.stream().map(Exchange::response).toList();
    List<String> lines = new ArrayList<>();
    for (int from = 0; from < responses.size(); from += RESPONSES_PER_CHECKSUM) {
      int to = Math.min(from + RESPONSES_PER_CHECKSUM, responses.size());
      CRC32 checksum = new CRC32();
      checksum.update(String.join("\n", responses.subList(from, to)).getBytes(UTF_8));
      lines.add("%d-%d %08x".formatted(from, to - 1, checksum.getValue()));
    }
    return lines;
  }
}
