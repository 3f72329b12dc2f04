// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.internal.Timeouts;
import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.environment.FreePorts;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.transport.EarlyTransport;
import io.cairn.spi.transport.SecureTransport;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The base class for the transport suites. It contains their helper methods and the tests that need
 * no client.
 */
abstract class TransportSuite {
  @RegisterExtension
  static final RuleExplainer EXPLAINER = new RuleExplainer(TransportRules.CATALOGUE);

  /** The time to wait for expected events. */
  static final Duration TIMEOUT = Timeouts.EVENT;

  static final TransportOptions SMALL =
      new TransportOptions(64 << 10, 0xffff_ffffL, 5_000, 7_200_000, 20_000);

  final Duration timeout;
  final StubStore store;
  private final List<Transport> made = new ArrayList<>();

  TransportSuite(Duration timeout) {
    this.timeout = timeout;
    this.store = new StubStore(timeout);
  }

  /** Creates the transports to test. */
  protected abstract TransportFixture fixture();

  @AfterEach
  final void stopAll() {
    made.forEach(Transport::stop);
  }

  final Transport transport() {
    Transport transport = fixture().transport();
    made.add(transport);
    return transport;
  }

  final InetSocketAddress start(Transport transport, TransportOptions options) throws IOException {
    return serve(transport, store, List.of(freeAddress()), options).getFirst();
  }

  /** Starts a transport by the methods that the server uses for its type. */
  static List<InetSocketAddress> serve(
      Transport transport,
      StoreService store,
      List<InetSocketAddress> addresses,
      TransportOptions options)
      throws IOException {
    List<ListenAddress> plain =
        addresses.stream()
            .map(address -> new ListenAddress(address, ListenAddress.Security.PLAIN))
            .toList();
    return switch (transport) {
      case EarlyTransport early -> {
        List<InetSocketAddress> bound = early.listen(plain, options);
        early.serve(store);
        yield bound;
      }
      case SecureTransport secure -> secure.startSecured(store, plain, options);
      default -> transport.start(store, addresses, options);
    };
  }

  /** Starts a new transport, as the server does or by {@link Transport#start}. */
  final List<InetSocketAddress> bind(boolean asTheServer, InetSocketAddress... addresses)
      throws IOException {
    return asTheServer
        ? serve(transport(), store, List.of(addresses), TransportOptions.DEFAULT)
        : transport().start(store, List.of(addresses), TransportOptions.DEFAULT);
  }

  /** The system gives this port to no other socket, so a test may release and bind it. */
  static InetSocketAddress freeAddress() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
  }

  static InetSocketAddress anyPort() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  /** Asserts that the port of {@code address} is free, by binding and releasing it. */
  static void assertFree(InetSocketAddress address) {
    assertThatCode(() -> new ServerSocket(address.getPort(), 1, address.getAddress()).close())
        .as("binding %s", address)
        .doesNotThrowAnyException();
  }

  @Test
  @TestsRule(MetricProbe.P9)
  final void metricsAreValid(TestReporter reporter) throws Exception {
    Transport transport = transport();
    InetSocketAddress address = start(transport, TransportOptions.DEFAULT);

    MetricProbe.examine(
        transport, reporter, () -> new Socket(address.getAddress(), address.getPort()).close());
  }

  @Nested
  @TestsRule(TransportRules.T2)
  @DisplayName("T2 a start that fails binds nothing")
  class FailedStart {
    @ParameterizedTest(name = "as the server: {0}")
    @ValueSource(booleans = {true, false})
    void ifOneCannotBeBoundNothingStaysBound(boolean asTheServer) throws Exception {
      try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        InetSocketAddress free = freeAddress();
        InetSocketAddress occupied =
            new InetSocketAddress(taken.getInetAddress(), taken.getLocalPort());

        assertThatThrownBy(() -> bind(asTheServer, free, occupied))
            .isInstanceOf(IOException.class)
            .hasMessageContaining(Integer.toString(taken.getLocalPort()));

        assertFree(free);
      }
    }
  }

  @Nested
  @TestsRule(TransportRules.T3)
  @DisplayName("T3 stop may be repeated")
  class RepeatedStop {
    @Test
    void stopIsHarmlessWhereThereIsNothingToStop() throws Exception {
      Transport never = transport();
      Transport twice = transport();
      List<InetSocketAddress> bound =
          serve(twice, store, List.of(freeAddress(), freeAddress()), TransportOptions.DEFAULT);

      assertThatCode(
              () -> {
                never.drain(10);
                never.stop();
                twice.stop();
                twice.stop();
              })
          .doesNotThrowAnyException();
      bound.forEach(TransportSuite::assertFree);
    }
  }

  @Nested
  @DisplayName("P1, P2 and P4 the descriptor is constant and valid")
  class Descriptors {
    @Test
    @TestsRule(TransportRules.P1)
    void theDescriptorIsAConstantOfThisSeam() {
      PluginDescriptor descriptor = transport().descriptor();

      assertThat(descriptor).isEqualTo(transport().descriptor());
      assertThat(descriptor.kind()).isEqualTo(PluginDescriptor.Kind.TRANSPORT);
      assertThat(descriptor.summary()).isNotBlank();
    }

    @Test
    @TestsRule(TransportRules.P2)
    void theVersionIsTheOneInUse() {
      assertThat(transport().descriptor().spiVersion()).isEqualTo(PluginDescriptor.SPI_VERSION);
    }

    @Test
    @TestsRule(TransportRules.P4)
    void theNameCanStandInConfiguration() {
      assertThat(transport().descriptor().name()).matches("[a-z0-9-]+");
    }
  }
}
