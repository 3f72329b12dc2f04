// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.google.protobuf.ByteString;
import io.cairn.apigrpc.GrpcSettings;
import io.cairn.apigrpc.GrpcTransport;
import io.cairn.apigrpc.ScriptedStore;
import io.cairn.apigrpc.ScriptedStore.ScriptedWatch;
import io.cairn.apigrpc.TransportFixture;
import io.cairn.apigrpc.Transports;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.apiprotos.mvccpb.Event;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests watch streams over sockets, with both reading and stalled clients. */
final class WatchCallTest {

  private static final int WINDOW_BYTES = 64 * 1024;
  private static final int VALUE_BYTES = 300_000;

  private final ScriptedStore store = new ScriptedStore();
  private final TransportFixture fixture = new TransportFixture();
  private final List<ManagedChannel> channels = new ArrayList<>();

  /** The transport has memory for the events of one message. */
  private final GrpcTransport transport =
      Transports.of(fixture.log(), new GrpcSettings(1, 1 << 20, 1 << 20, 60_000));

  private InetSocketAddress address = new InetSocketAddress(0);

  @BeforeEach
  void start() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    address = transport.start(store, List.of(any), TransportOptions.DEFAULT).getFirst();
  }

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    transport.stop();
  }

  /** A client with its own connection. It reads only when the test tells it to. */
  private final class Client extends ClientCall.Listener<WatchResponse> {
    private final ClientCall<WatchRequest, WatchResponse> call;

    /** The responses, followed by the final status. */
    private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();

    private final ScriptedWatch watch;

    Client() throws InterruptedException {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(address)
              .usePlaintext()
              .flowControlWindow(WINDOW_BYTES)
              .build();
      channels.add(channel);
      call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
      call.start(this, new Metadata());
      watch = store.nextWatch();
    }

    @Override
    public void onMessage(WatchResponse message) {
      heard.add(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      heard.add(status);
    }

    Object next() throws InterruptedException {
      call.request(1);
      Object next = heard.poll(60, TimeUnit.SECONDS);
      if (next == null) {
        throw new AssertionError("neither a response nor the end came");
      }
      return next;
    }

    Event read() throws InterruptedException {
      return next() instanceof WatchResponse response
          ? response.getEvents(0)
          : fail("the stream has ended");
    }

    Status.Code end() throws InterruptedException {
      return next() instanceof Status status ? status.getCode() : fail("the stream goes on");
    }
  }

  private static Event event(int number) {
    return event(number, VALUE_BYTES);
  }

  private static Event event(int number, int valueBytes) {
    byte[] value = new byte[valueBytes];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) (number + i / 7);
    }
    KeyValue kv = KeyValue.newBuilder().setValue(ByteString.copyFrom(value)).build();
    return Event.newBuilder().setKv(kv).build();
  }

  private static WatchMessage message(int number) {
    return message(number, event(number));
  }

  private static WatchMessage message(int number, Event event) {
    byte[] run = WatchResponse.newBuilder().addEvents(event).build().toByteArray();
    return new WatchMessage.Events(ScriptedStore.HEADER, number, List.of(Bytes.of(run)), false);
  }

  @Test
  @Tag("slow")
  void clientsThatDoNotReadNeitherDelayOthersNorLoseAnything() throws Exception {
    List<Client> idle = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      Client client = new Client();
      client.watch.readsAgain = true;
      client.watch.say(message(i));
      client.watch.say(message(i + 100));
      idle.add(client);
    }
    Client reading = new Client();
    reading.watch.readsAgain = true;

    for (int i = 0; i < 20; i++) {
      reading.watch.say(message(i));
      assertThat(reading.read()).isEqualTo(event(i));
    }

    for (int i = 0; i < idle.size(); i++) {
      assertThat(idle.get(i).read()).isEqualTo(event(i));
      assertThat(idle.get(i).read()).isEqualTo(event(i + 100));
    }
    assertThat(fixture.logged()).isEmpty();
  }

  /** A small message is written directly, whereas a message larger than a frame is queued. */
  @Test
  void smallMessagesDoNotOvertakeLargeOnes() throws Exception {
    List<Event> events =
        IntStream.range(0, 60).mapToObj(i -> event(i, i % 3 == 1 ? 17_000 : 50)).toList();
    Client client = new Client();
    client.watch.readsAgain = true;

    client.watch.say(events.stream().map(event -> message(1, event)).toArray(WatchMessage[]::new));

    for (Event event : events) {
      assertThat(client.read()).isEqualTo(event);
    }
  }

  @Test
  void streamEndsAsResumableWhenRestOfMessageIsCompacted() throws Exception {
    List<Client> idle = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      Client client = new Client();
      client.watch.say(message(i));
      idle.add(client);
    }

    int complete = 0;
    for (Client client : idle) {
      Object next = client.next();
      if (next instanceof Status end) {
        assertThat(end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      } else {
        complete++;
      }
    }
    assertThat(complete).as("those with room").isLessThan(idle.size());
  }

  @Test
  void errorInOneStreamEndsItAndNoOther() throws Exception {
    Client broken = new Client();
    Client other = new Client();

    broken.watch.error = new OutOfMemoryError("planted");
    broken.watch.say(message(1));

    assertThat(broken.end()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(broken.watch.closed.get(60, TimeUnit.SECONDS)).isTrue();
    assertThat(fixture.logged()).singleElement().asString().contains("OutOfMemoryError: planted");
    other.watch.say(message(2));
    assertThat(other.read()).isEqualTo(event(2));
  }
}
