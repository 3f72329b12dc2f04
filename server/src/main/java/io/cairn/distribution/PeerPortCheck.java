// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.Kernel;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.TlsProvider;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Warns if the clients of a secured store can pass as members. Without authentication they may do
 * everything anyway, and without TLS for clients the operator relies on the network.
 */
final class PeerPortCheck implements HealthCheck {
  private static final Problem OPEN =
      new Problem(
          Severity.WARNING,
          "A client can pass as a member at the peer port, and then read and change all keys,"
              + " whatever its roles.",
          "Use only https peer URLs. Set --peer-trusted-ca-file to a CA that signs only members, or"
              + " name all members in --peer-cert-allowed-cn. The manual's page on TLS has the"
              + " steps, under 'Keep clients off the peer port'.");

  private final BooleanSupplier isOpen;
  private final PluginRegistry registry;
  private final EventLog log;

  // Set once, by the starting thread or the apply lane.
  private final AtomicBoolean isReported = new AtomicBoolean();

  private PeerPortCheck(BooleanSupplier isOpen, PluginRegistry registry, EventLog log) {
    this.isOpen = isOpen;
    this.registry = registry;
    this.log = log;
  }

  /** Checks at once and after each applied batch, which may have enabled authentication. */
  static void start(
      Kernel kernel,
      TlsProvider tls,
      List<ListenAddress> peerAddresses,
      PluginRegistry registry,
      EventLog log) {
    boolean isPlain = peerAddresses.stream().anyMatch(PeerPortCheck::isPlainOnNetwork);
    var check =
        new PeerPortCheck(
            () -> (isPlain || tls.admitsClientsAsPeers()) && kernel.auth().isEnabled(),
            registry,
            log);
    kernel.published().listen((_, _) -> check.report());
    check.report();
  }

  /** A sole member listens for peers on loopback by default, where no other host reaches it. */
  static boolean isPlainOnNetwork(ListenAddress listener) {
    InetAddress address = listener.address().getAddress();
    return listener.security() != ListenAddress.Security.TLS
        && address != null
        && !address.isLoopbackAddress();
  }

  private void report() {
    if (isOpen.getAsBoolean() && !isReported.getAndSet(true)) {
      // Until there is something to report, /readyz lists the same checks as etcd does.
      registry.addCheck("peer-port", this);
      log.warn(
          "clients can pass as members",
          field("problem", OPEN.what()),
          field("remedy", OPEN.remedy()));
    }
  }

  @Override
  public List<Problem> problems() {
    return isOpen.getAsBoolean() ? List.of(OPEN) : List.of();
  }
}
