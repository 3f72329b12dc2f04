// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

/**
 * etcd's proxy serves watches and renewals itself, without the client's login, so the member has no
 * users. {@code -Detcd=PROGRAM} selects another version.
 */
@Tag("soak")
final class GrpcProxyApiIT extends ProxySuite {
  @Override
  List<String> command(Path directory, String front, String back) {
    return List.of(
        System.getProperty("etcd", "etcd"),
        "grpc-proxy",
        "start",
        "--data-dir=" + directory,
        "--endpoints=" + back,
        "--listen-addr=" + front,
        "--advertise-client-url=" + front);
  }
}
