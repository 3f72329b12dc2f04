// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.grpc.ManagedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Opens links, and remembers them until they have terminated. */
@OnLane("cairn-client-io")
final class Dialer {
  /** One address of an endpoint, with the current certificates. */
  record Target(Endpoint endpoint, InetSocketAddress address, @Nullable SSLContext tls) {}

  private final Transport transport;
  private final Loop loop;
  private final Settings settings;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Map<Endpoint, Integer> lookups = new HashMap<>();

  Dialer(Transport transport, Loop loop, Settings settings) {
    this.transport = transport;
    this.loop = loop;
    this.settings = settings;
  }

  /**
   * Looks up an endpoint, and calls one of the consumers on the loop. The addresses of a name take
   * turns, because each may be another member.
   */
  void resolve(Endpoint endpoint, Consumer<Target> found, Consumer<String> problem) {
    int turn = lookups.merge(endpoint, 1, Integer::sum) - 1;
    settings
        .workers()
        .execute(() -> {
          try {
            InetAddress[] all = InetAddress.getAllByName(endpoint.host());
            // The name is dropped, because gRPC rejects one with an underscore here.
            InetAddress address =
                InetAddress.getByAddress(all[Math.floorMod(turn, all.length)].getAddress());
            Target target =
                new Target(
                    endpoint,
                    new InetSocketAddress(address, endpoint.port()),
                    endpoint.isSecure() ? settings.tls().apply(nameOf(endpoint)) : null);
            loop.execute(() -> found.accept(target));
          } catch (UnknownHostException e) {
            loop.execute(() -> problem.accept(endpoint + " has an unknown host name"));
          } catch (IllegalArgumentException badFile) {
            loop.execute(() -> problem.accept(String.valueOf(badFile.getMessage())));
          }
        });
  }

  Link open(Target target) {
    ManagedChannel channel =
        transport
            .channel(target.address(), target.tls())
            .overrideAuthority(nameOf(target.endpoint()) + ":" + target.endpoint().port())
            .executor(loop)
            .offloadExecutor(settings.workers())
            .userAgent("cairn-client")
            .build();
    channels.removeIf(ManagedChannel::isTerminated);
    channels.add(channel);
    return new Link(target.endpoint(), channel);
  }

  /** Closes all links, and then stops the loop, which they need in order to close. */
  void close() {
    List<ManagedChannel> closing = channels.stream().map(ManagedChannel::shutdownNow).toList();
    settings
        .workers()
        .execute(() -> {
          long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
          try {
            for (ManagedChannel channel : closing) {
              channel.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } finally {
            transport.shutdown();
          }
        });
  }

  private String nameOf(Endpoint endpoint) {
    return Objects.requireNonNullElse(settings.serverName(), endpoint.host());
  }
}
