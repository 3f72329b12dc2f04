// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Resolves the host names of other members.
 *
 * <p>If a name server does not respond, a look-up blocks its thread for up to a minute. Concurrent
 * callers therefore share one look-up per host, and each host has a separate thread, so a slow
 * look-up does not delay other hosts. If a look-up is too slow, callers get the last known
 * addresses. A member whose address has not changed can thus be reached without a name server.
 */
@OnLane("peer-network")
final class NameLookup {
  /** The maximum number of concurrent look-ups. It far exceeds the number of hosts in a cluster. */
  static final int HOSTS_MAX = 64;

  /** Resolves a host name. Tests replace the system's resolver. */
  @FunctionalInterface
  interface Resolver {
    /** Blocks until the name is resolved or the resolver gives up. */
    InetAddress[] addressesOf(String host) throws UnknownHostException;
  }

  private record Waiter(Consumer<List<InetAddress>> found, Scheduler.Cancellable timeout) {}

  private final Resolver resolver;
  private final Executor threads;
  private final Scheduler scheduler;
  private final Lane loop;

  /** Maps each host that is being resolved to the callers waiting for the result. */
  private final Map<String, List<Waiter>> running = new TreeMap<>();

  /** The last known addresses of the most recently resolved hosts. */
  private final Map<String, List<InetAddress>> known =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, List<InetAddress>> eldest) {
          return size() > HOSTS_MAX;
        }
      };

  /** Creates an instance that uses the system's resolver. Its callers must run on {@code loop}. */
  NameLookup(Scheduler scheduler, Lane loop) {
    this(
        InetAddress::getAllByName,
        task -> Thread.ofPlatform().daemon().name("peer-names").start(task),
        scheduler,
        loop);
  }

  /**
   * Creates an instance that uses the given resolver.
   *
   * @param threads runs each task on a separate thread
   */
  NameLookup(Resolver resolver, Executor threads, Scheduler scheduler, Lane loop) {
    this.resolver = resolver;
    this.threads = threads;
    this.scheduler = scheduler;
    this.loop = loop;
  }

  /**
   * Resolves a URL, and calls {@code found} with its addresses within {@code timeoutNanos}. If the
   * URL contains an IP address, {@code found} is called immediately. For a host name that has never
   * been resolved successfully, the list of addresses is empty.
   */
  void find(PeerUrl url, long timeoutNanos, Consumer<List<InetSocketAddress>> found) {
    InetSocketAddress literal = url.literal();
    if (literal != null) {
      found.accept(List.of(literal));
      return;
    }
    find(
        url.host(),
        timeoutNanos,
        addresses ->
            found.accept(
                addresses.stream()
                    .map(address -> new InetSocketAddress(address, url.port()))
                    .toList()));
  }

  private void find(String host, long timeoutNanos, Consumer<List<InetAddress>> found) {
    List<Waiter> waiters = running.get(host);
    if (waiters == null) {
      if (running.size() == HOSTS_MAX) {
        found.accept(lastKnown(host));
        return;
      }
      waiters = new ArrayList<>();
      running.put(host, waiters);
      threads.execute(() -> {
        List<InetAddress> addresses = lookUp(host);
        loop.execute(() -> finish(host, addresses));
      });
    }
    List<Waiter> all = waiters;
    all.add(
        new Waiter(
            found,
            scheduler.after(
                timeoutNanos,
                loop,
                () -> {
                  if (all.removeIf(waiter -> waiter.found.equals(found))) {
                    found.accept(lastKnown(host));
                  }
                })));
  }

  private List<InetAddress> lookUp(String host) {
    try {
      return List.of(resolver.addressesOf(host));
    } catch (UnknownHostException e) {
      return List.of(); // Return no addresses; the caller reports that.
    }
  }

  private void finish(String host, List<InetAddress> addresses) {
    if (!addresses.isEmpty()) {
      known.remove(host);
      known.put(host, addresses);
    }
    List<Waiter> waiters = running.remove(host);
    if (waiters != null) {
      for (Waiter waiter : waiters) {
        waiter.timeout.cancel();
        waiter.found.accept(lastKnown(host));
      }
    }
  }

  private List<InetAddress> lastKnown(String host) {
    return known.getOrDefault(host, List.of());
  }
}
