// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/**
 * Whatever input arrives at the port, the member keeps running, holds little memory, and logs the
 * sender.
 */
final class HostilePeerTest {
  static final Metadata.Key<byte[]> HELLO =
      Metadata.Key.of("cairn-hello-bin", Metadata.BINARY_BYTE_MARSHALLER);
  static final Metadata.Key<String> KEY =
      Metadata.Key.of(ClusterKey.KEY, Metadata.ASCII_STRING_MARSHALLER);

  @Test
  void connectionThatSpeaksSomethingElseIsClosed() throws Exception {
    try (TestMember one = new TestMember(1, 1).start();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), one.address().getPort())) {
      OutputStream out = socket.getOutputStream();
      out.write("PRI * HT".getBytes(US_ASCII)); // a correct beginning, then something else
      out.flush();
      out.write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
      out.flush();

      assertThat(isClosed(socket)).isTrue();
      one.events.awaitPart("rejected connection on peer endpoint");
      one.events.awaitPart("it does not speak HTTP/2");
    }
  }

  /** Reads the available bytes; returns whether the connection has ended. */
  private static boolean isClosed(Socket socket) throws IOException {
    InputStream in = socket.getInputStream();
    try {
      while (in.read() >= 0) {
        // The member sends its settings first.
      }
    } catch (IOException e) {
      return true; // Reset, because the member has not read everything.
    }
    return true;
  }

  @Test
  void streamWithoutGreetingIsRefused() throws Exception {
    try (TestMember one = new TestMember(1, 1).start();
        RawClient client = new RawClient(one)) {
      client.call(new Metadata());

      client.events.awaitPart("closed FAILED_PRECONDITION it sent no handshake");
      one.events.awaitPart("refusal=UNINTELLIGIBLE error=it sent no handshake");
    }
  }

  @Test
  void callerWithoutTheKeyIsRefusedUnderAnyId() throws Exception {
    try (TestMember one = new TestMember(1, 1).start();
        TestMember two = new TestMember(2, 1).start()) {
      TestMember.connect(one, two);

      for (PeerIdentity claimed :
          List.of(two.self, new PeerIdentity(TestMember.CLUSTER, 9, 1, 1))) {
        try (RawClient client = new RawClient(one)) {
          Metadata headers = client.greeting(claimed);
          headers.removeAll(KEY);
          client.call(headers);

          client.events.awaitPart("closed FAILED_PRECONDITION the caller lacks the cluster's key");
        }
      }
    }
  }

  @Test
  void greetingThatCannotBeReadIsRefused() throws Exception {
    try (TestMember one = new TestMember(1, 1).start();
        RawClient client = new RawClient(one)) {
      Metadata headers = new Metadata();
      headers.put(HELLO, new byte[] {0, 1, 0, 1, 7});

      client.call(headers);

      client.events.awaitPart("closed FAILED_PRECONDITION its handshake is truncated");
    }
  }

  @Test
  void malformedStreamIsClosedAndOthersContinue() throws Exception {
    try (TestMember one = new TestMember(1, 1).start();
        TestMember two = new TestMember(2, 1).start();
        RawClient client = new RawClient(one)) {
      TestMember.connect(one, two);
      ClientCall<byte[], byte[]> call = client.call(client.greeting(5));

      call.sendMessage(new byte[] {0, 0, 0, 2, 99, 1});

      client.events.awaitPart("closed INVALID_ARGUMENT unknown frame type 99");
      one.events.awaitPart("rejected an unreadable stream from a remote peer");
      two.send(one, Channel.CONSENSUS, "still here");
      one.events.await("CONSENSUS 2 still here");
    }
  }

  @Test
  void messageBeyondTheBoundIsNotTaken() throws Exception {
    try (TestMember one = new TestMember(1, 1).start();
        RawClient client = new RawClient(one)) {
      ClientCall<byte[], byte[]> call = client.call(client.greeting(5));

      call.sendMessage(new byte[2 << 20]);

      client.events.awaitPart("closed");
      one.events.awaitPart("lost TCP streaming connection with remote peer");
      assertThat(one.events.startingWith("CONSENSUS")).isEmpty();
    }
  }

  @Test
  void receiverThatStumblesCostsTheStreamAndNotTheProcess() throws Exception {
    try (TestMember one = new TestMember(1, 1);
        TestMember two = new TestMember(2, 1).start()) {
      one.network.receive(
          Channel.CONSENSUS,
          (from, message) -> {
            if (message.toUtf8().equals("bad")) {
              throw new IllegalArgumentException("cannot read it");
            }
            one.events.add("took " + message.toUtf8());
          });
      one.start();
      TestMember.connect(one, two);

      two.send(one, Channel.CONSENSUS, "bad");

      one.events.awaitPart("cannot process a message of a remote peer");
      two.events.await("lost 1");
      two.events.awaitCount("peer became active", 2);
      two.send(one, Channel.CONSENSUS, "good");
      one.events.await("took good");
      assertThat(one.events.startingWith("exit")).isEmpty();
    }
  }

  @Test
  void memberThatStopsReadingIsGivenUpAndFoundAgain() throws Exception {
    CountDownLatch stuck = new CountDownLatch(1);
    try (TestMember one = new TestMember(1, 1).start();
        TestMember two = new TestMember(2, 1)) {
      two.network.receive(
          Channel.CONSENSUS,
          (from, message) -> {
            if (message.length() == 5) {
              awaitUninterruptibly(stuck); // blocks its network, as a stopped process does
            }
          });
      two.start();
      TestMember.connect(one, two);
      one.send(two, Channel.CONSENSUS, "stuck");
      Bytes large = Bytes.of(new byte[1 << 19]);
      for (int i = 0; i < 100; i++) { // more than the queue and the windows hold
        one.network.send(2, Channel.CONSENSUS, large);
      }

      one.events.await("lost 2");
      one.events.awaitPart("sending buffer is full");
      one.events.awaitPart("not responded for 2500 ms");

      stuck.countDown();
      one.events.awaitCount("peer became active", 2);
    } finally {
      stuck.countDown();
    }
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A gRPC client that sends arbitrary content. */
  static final class RawClient implements AutoCloseable {
    private static final MethodDescriptor.Marshaller<byte[]> AS_IT_IS =
        new MethodDescriptor.Marshaller<>() {
          @Override
          public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
          }

          @Override
          public byte[] parse(InputStream stream) {
            try {
              return stream.readAllBytes();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        };

    static final MethodDescriptor<byte[], byte[]> METHOD =
        MethodDescriptor.newBuilder(AS_IT_IS, AS_IT_IS)
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("cairn.Peer/Consensus")
            .build();

    final Events events = new Events();
    private final TestMember target;
    private final ManagedChannel connection;

    RawClient(TestMember target) {
      this.target = target;
      this.connection =
          NettyChannelBuilder.forAddress(target.address()).usePlaintext().directExecutor().build();
    }

    /** The handshake that member {@code id} would send. */
    Metadata greeting(long id) {
      return greeting(new PeerIdentity(TestMember.CLUSTER, id, 1, 1));
    }

    Metadata greeting(PeerIdentity self) {
      Metadata headers = new Metadata();
      headers.put(
          HELLO, Handshake.of(self, target.self.memberId(), List.of(), Bytes.EMPTY).encode());
      headers.put(KEY, TestMember.KEY);
      return headers;
    }

    ClientCall<byte[], byte[]> call(Metadata headers) {
      ClientCall<byte[], byte[]> call = connection.newCall(METHOD, CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onHeaders(Metadata greeting) {
              events.add("greeted");
            }

            @Override
            public void onMessage(byte[] batch) {
              // A frame is its length in four bytes, and then its kind.
              if (batch[4] == Frame.Kind.CALL_BACK.number()) {
                events.add("asked");
              }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              events.add("closed " + status.getCode() + " " + status.getDescription());
            }
          },
          headers);
      call.request(1);
      return call;
    }

    @Override
    public void close() {
      connection.shutdownNow();
    }
  }
}
