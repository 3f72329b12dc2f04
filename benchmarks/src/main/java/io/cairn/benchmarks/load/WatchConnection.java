// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;

/** A connection that counts watch events. Each watcher watches all keys and has its own stream. */
final class WatchConnection implements HttpConnection.Receiver, AutoCloseable {
  private static final String PATH = "/etcdserverpb.Watch/Watch";

  private final HttpConnection connection;
  private final WatchCounter[] counters;
  private long ended;

  /** Connects to the server and asks it to create the given number of watchers. */
  WatchConnection(
      InetSocketAddress address, Selector selector, RequestWriter requests, int watchers)
      throws IOException {
    this.connection = new HttpConnection(address, selector, this);
    this.counters = new WatchCounter[watchers];
    byte[] headers = connection.headers(PATH);
    for (int i = 0; i < watchers; i++) {
      counters[i] = new WatchCounter();
      int length = requests.watch();
      connection.open(headers, requests.buffer(), length);
    }
    connection.flush();
  }

  /** The number of watchers that the server has created. */
  long created() {
    long created = 0;
    for (WatchCounter counter : counters) {
      created += counter.created();
    }
    return created;
  }

  /** The number of events received by all watchers. */
  long events() {
    long events = 0;
    for (WatchCounter counter : counters) {
      events += counter.events();
    }
    return events;
  }

  /** The number of watchers that the server has cancelled, which should be 0. */
  long ended() {
    return ended;
  }

  /** The error text of the last failure. */
  String lastFailure() {
    return connection.lastFailure();
  }

  @Override
  public void data(int stream, byte[] bytes, int from, int length) {
    counters[stream >>> 1].add(bytes, from, length);
  }

  @Override
  public void ended(int stream, boolean succeeded) {
    ended++;
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
