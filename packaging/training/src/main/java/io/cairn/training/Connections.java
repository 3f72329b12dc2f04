// SPDX-License-Identifier: Apache-2.0
package io.cairn.training;

import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Several connections to one server. Half of them send the headers of etcd's Go client, so that the
 * training covers the server's code paths for both kinds of client. If training misses a path, the
 * JVM must recompile the code when that path is first used.
 */
final class Connections implements AutoCloseable {
  static final String HOST = "127.0.0.1";
  static final long SECONDS_MAX = 60;

  private static final int EACH_KIND = 2;

  private final List<ManagedChannel> channels = new ArrayList<>();

  /** Sends the request with the given number. */
  interface Request {
    Future<?> send(KVGrpc.KVFutureStub kv, int number);
  }

  Connections(URI url) throws SSLException {
    NettyChannelBuilder server = NettyChannelBuilder.forAddress(HOST, url.getPort());
    server.directExecutor().proxyDetector(_ -> null);
    if (url.getScheme().equals("https")) {
      server.sslContext(TrainingTls.client());
    } else {
      server.usePlaintext();
    }
    for (int i = 0; i < 2 * EACH_KIND; i++) {
      if (i == EACH_KIND) {
        server.intercept(new EtcdClientHeaders());
      }
      channels.add(server.build());
    }
  }

  /** Returns a connection that sends the same headers as etcd's Go client. */
  ManagedChannel one() {
    return channels.getLast();
  }

  /** Sends {@code count} requests over all connections, {@code inFlight} at a time. */
  void send(int count, int inFlight, Request request) throws Exception {
    Deque<Future<?>> responses = new ArrayDeque<>();
    for (int i = 0; i < count; i++) {
      if (responses.size() == inFlight) {
        responses.remove().get(SECONDS_MAX, TimeUnit.SECONDS);
      }
      responses.add(request.send(KVGrpc.newFutureStub(channels.get(i % channels.size())), i));
    }
    for (Future<?> response : responses) {
      response.get(SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
