// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cairn.environment.FreePorts;
import io.cairn.harness.ChildProcess;
import io.cairn.harness.MemberCommand;
import io.cairn.harness.MemberCommand.Urls;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** A real etcd process on loopback, which shows whether etcd accepts a certificate. */
final class EtcdProcess implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int ATTEMPTS_MAX = 50;

  private final ChildProcess process;
  private final int clientPort = FreePorts.next();

  /** Starts etcd with {@code options}, and waits for a log line with {@code ready}. */
  private EtcdProcess(
      Path program, Path directory, String scheme, String others, String ready, String... options)
      throws Exception {
    Urls client = new Urls(scheme + "://127.0.0.1:" + clientPort);
    Urls peer = Urls.of(FreePorts.next());
    Path data = Files.createTempDirectory(directory, "etcd");
    List<String> command =
        new MemberCommand(program.toString(), "default", data, client, peer)
            .in("default=" + peer.advertised() + others, List.of(options));
    process = ChildProcess.start(command, null, ready);
    process.awaitReady();
  }

  /** Starts an etcd that requires client certificates issued by the CAs in {@code caFile}. */
  static EtcdProcess listening(Path program, Path caFile, String allowedHost) throws Exception {
    Path directory = caFile.resolveSibling(".");
    Path certificate = directory.resolve("etcd.crt");
    Path key = directory.resolve("etcd.key");
    new TestChain().material().write(certificate, key);
    return new EtcdProcess(
        program,
        directory,
        "https",
        "",
        "serving client traffic securely",
        "--cert-file=" + certificate,
        "--key-file=" + key,
        "--trusted-ca-file=" + caFile,
        "--enable-grpc-gateway=false",
        allowedHost.isEmpty()
            ? "--client-cert-auth"
            : "--client-cert-allowed-hostname=" + allowedHost);
  }

  /**
   * Starts an etcd that treats {@code peer} as another member, and therefore dials it repeatedly.
   */
  static EtcdProcess dialing(Path program, Path caFile, ServerSocket peer) throws Exception {
    return new EtcdProcess(
        program,
        caFile.resolveSibling("."),
        "http",
        ",other=https://localhost:" + peer.getLocalPort(),
        "starting an etcd server",
        "--peer-trusted-ca-file=" + caFile);
  }

  static ServerSocket listen() throws IOException {
    ServerSocket socket = new ServerSocket(0, 0, LOOPBACK);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  /** Whether a {@linkplain #listening listening} etcd responds to a client with this chain. */
  boolean acceptsClient(TestChain chain) throws IOException {
    try (Socket socket = chain.presenter().getSocketFactory().createSocket(LOOPBACK, clientPort)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      try {
        socket.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
        return new String(socket.getInputStream().readNBytes(5), US_ASCII).equals("HTTP/");
      } catch (SSLException | SocketException refused) {
        return false;
      }
    }
  }

  /** Whether a {@linkplain #dialing dialing} etcd completes a handshake with this chain. */
  boolean acceptsServer(TestChain chain, ServerSocket peer) throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      try (Socket socket = peer.accept()) {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        handshake(chain.engine(false), socket);
        return true;
      } catch (SSLException refused) {
        return false;
      } catch (EOFException | SocketException abandoned) {
        // If the connection closes without an alert, etcd has timed out and has not given a
        // verdict.
      }
    }
    throw new IOException("etcd has neither accepted nor refused the chain");
  }

  /** Sends each flight in one write, so that etcd's alert cannot be lost in a broken pipe. */
  private static void handshake(SSLEngine engine, Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    ByteBuffer flight = ByteBuffer.allocate(1 << 17);
    ByteBuffer ignored = ByteBuffer.allocate(1 << 17);
    engine.beginHandshake();
    while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), flight);
        default -> {
          socket.getOutputStream().write(flight.array(), 0, flight.position());
          flight.clear();
          byte[] header = new byte[5];
          in.readFully(header);
          int length = Short.toUnsignedInt(ByteBuffer.wrap(header).getShort(3));
          byte[] record = Arrays.copyOf(header, header.length + length);
          in.readFully(record, header.length, length);
          engine.unwrap(ByteBuffer.wrap(record), ignored);
        }
      }
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
