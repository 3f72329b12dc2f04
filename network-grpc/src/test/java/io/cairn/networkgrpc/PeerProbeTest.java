// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.environment.ThreadLanes;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member 1 asks member 2 through a TLS port whose handshakes begin when the test says so. */
final class PeerProbeTest {
  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int LONG_MILLIS = 30_000;
  private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(LONG_MILLIS);

  private static SSLContext tls;

  private final ExecutorService relays = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Socket> sockets = new ArrayList<>();
  private final ServerSocket port;
  private final String url;
  private final TestMember one;
  private final TestMember two;

  PeerProbeTest() throws IOException {
    port = tls.getServerSocketFactory().createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    port.setSoTimeout(LONG_MILLIS);
    url = "https://127.0.0.1:" + port.getLocalPort();
    var self = new PeerIdentity(TestMember.CLUSTER, 1, 101, 1);
    one = new TestMember(self, TestMember.options(), null, new ClientEngines(tls)).start();
    two = new TestMember(2, 1).start();
  }

  @BeforeAll
  static void makeCertificate(@TempDir Path directory) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    List<String> command = new ArrayList<>(List.of(keytool, "-genkeypair", "-keyalg", "EC"));
    command.addAll(List.of("-dname", "CN=two", "-keystore", "keys", "-storepass", "secret"));
    assertThat(new ProcessBuilder(command).directory(directory.toFile()).start().waitFor())
        .isZero();
    char[] password = "secret".toCharArray();
    var store = KeyStore.getInstance(directory.resolve("keys").toFile(), password);
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
  }

  @AfterEach
  void stop() throws IOException {
    try (relays;
        port;
        one;
        two) {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void repeatedQuestionsWaitForOneHandshake() throws Exception {
    assertTimesOut(one.network.ask(url, SHORT_NANOS));
    Socket slow = accept();
    CompletionStage<Bytes> patient = one.network.ask(url, LONG_NANOS);
    assertTimesOut(one.network.ask(url, SHORT_NANOS));

    port.setSoTimeout(1);
    assertThatThrownBy(port::accept).isInstanceOf(SocketTimeoutException.class);

    relay(slow);
    assertThat(patient.toCompletableFuture().get()).isEqualTo(Bytes.utf8("member 2"));
  }

  @Test
  void questionDoesNotGetTheResponseToAnEarlierRequest() throws Exception {
    var asked = new CompletableFuture<Void>();
    var earlier = new CompletableFuture<Bytes>();
    two.network.describe(() -> asked.complete(null) ? earlier.join() : Bytes.utf8("later"));
    CompletionStage<Bytes> first = one.network.ask(url, LONG_NANOS);
    CompletionStage<Bytes> second;
    try {
      relay(accept());
      asked.get();

      second = one.network.ask(url, LONG_NANOS);
      relay(accept());
    } finally {
      earlier.complete(Bytes.utf8("earlier"));
    }

    assertThat(first.toCompletableFuture().get()).isEqualTo(Bytes.utf8("earlier"));
    assertThat(second.toCompletableFuture().get()).isEqualTo(Bytes.utf8("later"));
  }

  @Test
  void questionDoesNotWaitForAnOverdueHandshake() throws Exception {
    PeerNetworkOptions options = TestMember.options();
    try (var time = new ThreadLanes(AssertionError::new)) {
      long bound = options.firstResponseNanos(PeerUrl.parse(url));
      var timers = new SkippedDelay(time, bound, new Events());
      try (var asker = new TestMember(one.self, options, timers, new ClientEngines(tls)).start()) {
        var _ = asker.network.ask(url, LONG_NANOS);
        accept();
        timers.events().await("overdue");

        CompletionStage<Bytes> later = asker.network.ask(url, LONG_NANOS);
        relay(accept());

        assertThat(later.toCompletableFuture().get()).isEqualTo(Bytes.utf8("member 2"));
      }
    }
  }

  @Test
  void questionDoesNotWaitForAHandshakeFromBeforeAPeerConnected() throws Exception {
    var _ = one.network.ask(url, LONG_NANOS);
    accept();
    try (TestMember three = new TestMember(3, 1).start()) {
      TestMember.connect(one, three);

      CompletionStage<Bytes> later = one.network.ask(url, LONG_NANOS);
      relay(accept());

      assertThat(later.toCompletableFuture().get()).isEqualTo(Bytes.utf8("member 2"));
    }
  }

  @Test
  void requestToJoinEndsWithItsCaller() throws Exception {
    CompletionStage<Bytes> join =
        one.network.askToJoin(url, Bytes.utf8("request"), TimeUnit.SECONDS.toNanos(1));
    Socket slow = accept();
    assertTimesOut(join);

    assertThatThrownBy(slow.getInputStream()::read).isInstanceOf(IOException.class);
  }

  private static void assertTimesOut(CompletionStage<Bytes> response) {
    assertThatThrownBy(response.toCompletableFuture()::get)
        .hasCauseInstanceOf(TimeoutException.class);
  }

  private Socket accept() throws IOException {
    sockets.add(port.accept());
    return sockets.getLast();
  }

  /** Completes the handshake, and connects the caller to member 2 until the test ends. */
  private void relay(Socket caller) throws IOException {
    var member = new Socket(two.address().getAddress(), two.address().getPort());
    sockets.add(member);
    var _ = relays.submit(() -> caller.getInputStream().transferTo(member.getOutputStream()));
    var _ = relays.submit(() -> member.getInputStream().transferTo(caller.getOutputStream()));
  }
}
