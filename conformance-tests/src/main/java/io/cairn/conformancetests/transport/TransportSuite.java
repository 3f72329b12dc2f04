// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The base class for the transport suites. It contains their helper methods and the tests that need
 * no client.
 */
abstract class TransportSuite {
  @RegisterExtension
  static final RuleExplainer EXPLAINER = new RuleExplainer(TransportRules.CATALOGUE);

  /** The time to wait for expected events. */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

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
    return transport.start(store, List.of(anyPort()), options).getFirst();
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

  @Nested
  @TestsRule(TransportRules.T2)
  @DisplayName("T2 a start that fails binds nothing")
  class FailedStart {
    @Test
    void ifOneCannotBeBoundNothingStaysBound() throws Exception {
      try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        InetSocketAddress free = freeAddress();
        InetSocketAddress occupied =
            new InetSocketAddress(taken.getInetAddress(), taken.getLocalPort());
        Transport transport = transport();

        assertThatThrownBy(
                () -> transport.start(store, List.of(free, occupied), TransportOptions.DEFAULT))
            .isInstanceOf(IOException.class)
            .hasMessageContaining(Integer.toString(taken.getLocalPort()));

        assertFree(free);
      }
    }

    private static InetSocketAddress freeAddress() throws IOException {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        return new InetSocketAddress(socket.getInetAddress(), socket.getLocalPort());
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
      InetSocketAddress address = start(twice, TransportOptions.DEFAULT);

      assertThatCode(
              () -> {
                never.drain(10);
                never.stop();
                twice.stop();
                twice.stop();
              })
          .doesNotThrowAnyException();
      assertFree(address);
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
