// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member serves under systemd's {@code ProcSubset=pid}, and in a chroot that has no /proc. */
@Concurrent
@Tag("soak")
final class SparseHostIT {
  @TempDir Path scratch;

  @ParameterizedTest
  @ValueSource(strings = {"-t proc -o subset=pid", "-t tmpfs"})
  void memberServesWithoutTheSystemFilesOfProc(String mount) throws Exception {
    Namespaces.assumePermitted();
    int port = FreePorts.next();
    var member = ServerProcess.command(ServerProcess.Kind.CAIRN, "m1", scratch.resolve("d"), port);

    try (var server = ServerProcess.prepare(under(mount, member), port, scratch.resolve("log"))) {
      server.restart();
      new Etcdctl(server.endpoint()).ok("put", "key", "value");
      server.kill();
      server.restart();

      assertThat(new Etcdctl(server.endpoint()).ok("get", "key")).contains("value");
      assertThat(Http.ok(Http.get(server.endpoint() + "/metrics")))
          .contains("etcd_server_has_leader 1");
    }
    assertThat(ServerProcess.run(under(mount, List.of(Cairnutl.PROGRAM, "version"))).exitCode())
        .isZero();
  }

  private static List<String> under(String mount, List<String> command) {
    String script = "mount " + mount + " none /proc && exec \"$0\" \"$@\"";
    return Stream.concat(
            Stream.of("/usr/bin/unshare", "--mount", "/bin/sh", "-c", script), command.stream())
        .toList();
  }
}
