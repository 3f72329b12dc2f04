// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.surface;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.ClientContexts;
import io.cairn.tls.TlsOptions.Credentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts of {@code --transport grpc-java} that the kits do not reach. */
final class GrpcJavaTransportTest {
  @TempDir Path directory;

  @Test
  void certificateNamesTheUserAndHttpSharesTheAddress() throws Exception {
    CertificateAuthority ca = CertificateAuthority.create("test CA", 2);
    ca.material().write(file("ca.crt"), file("ca.key"));
    for (String name : List.of("root", "guest")) {
      ca.issue(name, List.of("127.0.0.1"), CertificateAuthority.Purpose.MEMBER, 2)
          .write(file(name + ".crt"), file(name + ".key"));
    }
    var guest = new Credentials.Files(file("guest.crt"), file("guest.key"));

    try (EmbeddedServer server = start();
        HttpClient http =
            HttpClient.newBuilder()
                .sslContext(
                    ClientContexts.read(Optional.of(guest), Optional.of(file("ca.crt")), false))
                .build()) {
      HttpResponse<String> version =
          http.send(
              HttpRequest.newBuilder(server.clientUrl().resolve("/version")).build(),
              HttpResponse.BodyHandlers.ofString());
      for (AuthRequest request :
          List.of(
              new AuthRequest.UserAdd("root", "", true),
              new AuthRequest.UserGrantRole("root", "root"),
              new AuthRequest.Enable())) {
        var _ = server.store().auth().execute(Caller.LOCAL, request).toCompletableFuture().join();
      }

      assertThat(version.body()).contains("etcdserver");
      assertThat(version.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
      assertThat(putLargeValue(server, "root")).isPositive();
      assertThatThrownBy(() -> putLargeValue(server, "guest"))
          .hasMessageContaining("permission denied");
    }
  }

  private EmbeddedServer start() throws Exception {
    return EmbeddedServer.start(
        "--transport=grpc-java",
        "--backend=memory",
        "--data-dir=" + file("data"),
        "--log-outputs=" + file("log"),
        "--listen-client-urls=https://127.0.0.1:0",
        "--advertise-client-urls=https://127.0.0.1:0",
        "--cert-file=" + file("guest.crt"),
        "--key-file=" + file("guest.key"),
        "--trusted-ca-file=" + file("ca.crt"),
        "--client-cert-auth");
  }

  private long putLargeValue(EmbeddedServer server, String user) throws IOException {
    var tls =
        TlsChannelCredentials.newBuilder()
            .trustManager(file("ca.crt").toFile())
            .keyManager(file(user + ".crt").toFile(), file(user + ".key").toFile())
            .build();
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress("127.0.0.1", server.clientUrl().getPort(), tls).build();
    try {
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("key"))
              .setValue(ByteString.copyFrom(new byte[100_000]))
              .build();
      return KVGrpc.newBlockingStub(channel).put(put).getHeader().getRevision();
    } finally {
      channel.shutdownNow();
    }
  }

  private Path file(String name) {
    return directory.resolve(name);
  }
}
