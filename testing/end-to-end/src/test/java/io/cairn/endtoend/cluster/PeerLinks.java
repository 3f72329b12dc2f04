// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import io.cairn.harness.TcpRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * A TCP proxy in front of the peer port of every member, so that each direction between two members
 * can be cut, silenced or slowed separately. All peers of a member connect to the same proxy
 * address. The proxy identifies the caller by the process that owns the other end of the
 * connection.
 */
final class PeerLinks implements AutoCloseable {
  private final Supplier<Map<Long, String>> membersByPid;
  private final SocketOwner owners = new SocketOwner();
  private final Map<Pair, Link> links = new ConcurrentHashMap<>();
  private final Map<TcpRelay.Connection, Pair> connections = new ConcurrentHashMap<>();
  private final List<TcpRelay> relays = new CopyOnWriteArrayList<>();

  private record Pair(String from, String to) {}

  /**
   * Creates an empty set of links.
   *
   * @param membersByPid supplies the current map from process IDs to member names
   */
  PeerLinks(Supplier<Map<Long, String>> membersByPid) {
    this.membersByPid = membersByPid;
  }

  /**
   * Starts a proxy for {@code target}, the peer port of {@code member}. Returns the proxy's port.
   */
  int open(String member, InetAddress address, InetSocketAddress target) throws IOException {
    TcpRelay relay = new TcpRelay(address, connection -> route(connection, member, target));
    relays.add(relay);
    return relay.port();
  }

  /** Sets the rule for the traffic that {@code from} sends to {@code to}. */
  void rule(String from, String to, Link.Rule rule) {
    link(from, to).rule(rule);
    if (rule instanceof Link.Rule.Broken) {
      connections.forEach((connection, pair) -> {
        if (pair.equals(new Pair(from, to)) || pair.equals(new Pair(to, from))) {
          connection.close();
        }
      });
    }
  }

  /** Sets a rule for both directions between each of {@code some} and each of {@code others}. */
  void between(Collection<String> some, Collection<String> others, Link.Rule rule) {
    for (String one : some) {
      for (String other : others) {
        if (!one.equals(other)) {
          rule(one, other, rule);
          rule(other, one, rule);
        }
      }
    }
  }

  /** Opens all links. */
  void heal() {
    links.values().forEach(link -> link.rule(new Link.Rule.Open()));
  }

  @Override
  public void close() throws IOException {
    for (TcpRelay relay : relays) {
      relay.close();
    }
  }

  private Link link(String from, String to) {
    return links.computeIfAbsent(new Pair(from, to), _ -> new Link());
  }

  private void route(TcpRelay.Connection connection, String member, InetSocketAddress target)
      throws IOException {
    Optional<String> dialer = dialer(connection.client());
    if (dialer.isEmpty() || isBroken(dialer.get(), member)) {
      return;
    }
    connections.put(connection, new Pair(dialer.get(), member));
    try {
      connection.forward(target, link(dialer.get(), member), link(member, dialer.get()));
    } finally {
      connections.remove(connection);
    }
  }

  private Optional<String> dialer(Socket accepted) throws IOException {
    Map<Long, String> members = membersByPid.get();
    OptionalLong pid = owners.pidOf(accepted.getPort(), accepted.getLocalPort(), members.keySet());
    return pid.isEmpty() ? Optional.empty() : Optional.ofNullable(members.get(pid.getAsLong()));
  }

  private boolean isBroken(String one, String other) {
    return link(one, other).rule() instanceof Link.Rule.Broken
        || link(other, one).rule() instanceof Link.Rule.Broken;
  }
}
