// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** HAProxy allows 100 streams on a connection. */
@Tag("soak")
final class HaproxyApiIT extends ProxySuite implements MemberContract {
  @Override
  List<String> command(Path directory, String front, String back) throws IOException {
    String configuration =
        """
        global
          maxconn 200
        listen store
          mode http
          timeout connect 5s
          timeout client 50s
          timeout server 50s
          bind %s proto h2
          server member %s proto h2
        """
            .formatted(front, back);
    return List.of(
        daemon("haproxy"),
        "-db",
        "-f",
        Files.writeString(directory.resolve("haproxy.cfg"), configuration).toString());
  }
}
