// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** nginx allows 128 streams at a time, 1,000 on a connection, and requests of 1 MiB in a call. */
@Tag("soak")
final class NginxApiIT extends ProxySuite implements MemberContract {
  @Override
  List<String> command(Path directory, String front, String back) throws IOException {
    String configuration =
        """
        daemon off;
        master_process off;
        pid nginx.pid;
        events {}
        http {
          access_log off;
          client_body_temp_path .;
          fastcgi_temp_path .;
          proxy_temp_path .;
          scgi_temp_path .;
          uwsgi_temp_path .;
          server {
            listen %s http2;
            location / { grpc_pass %s; }
          }
        }
        """
            .formatted(front, back);
    return List.of(
        daemon("nginx"),
        "-e",
        "stderr",
        "-p",
        directory.toString(),
        "-c",
        Files.writeString(directory.resolve("nginx.conf"), configuration).toString());
  }
}
