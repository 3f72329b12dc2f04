// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.spi.transport.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ClientTransportConformanceTest {
  @Test
  void transportForAnotherProtocolConforms() {
    Report report = new TransportKit().examine("lines", new Lines(LineTransport.Flaw.NONE));

    assertThat(report.resultsWith(Outcome.PASSED))
        .as(report::toText)
        .hasSize(report.results().size() - 1);
    assertThat(report.resultsWith(Outcome.NOT_APPLICABLE))
        .extracting(result -> result.rule().id())
        .containsExactly("P9");
    assertThat(report.verdict()).startsWith("CONFORMANT").contains("the fixture's client");
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void flawBreaksT1(LineTransport.Flaw flaw) {
    Report report = new TransportKit().examine("lines", new Lines(flaw));

    assertThat(report.resultsWith(Outcome.FAILED))
        .as(report::toText)
        .extracting(result -> result.rule().id())
        .containsExactly("T1");
  }

  private record Lines(LineTransport.Flaw flaw) implements ClientTransportFixture {
    @Override
    public Transport transport() {
      return new LineTransport(flaw);
    }

    @Override
    public Client connect(InetSocketAddress address) throws IOException {
      return new LineClient(new Socket(address.getAddress(), address.getPort()));
    }
  }

  private record LineClient(Socket socket) implements ClientTransportFixture.Client {
    @Override
    public void put(String key, String value) throws IOException {
      var _ = call("put " + key + " " + value);
    }

    @Override
    public Optional<String> get(String key) throws IOException {
      return Optional.of(call("get " + key)).filter(value -> !value.isEmpty());
    }

    @Override
    public boolean logIn(String user, String password) throws IOException {
      var _ = call("login " + user + " " + password);
      return true;
    }

    private String call(String request) throws IOException {
      socket.getOutputStream().write((request + "\n").getBytes(StandardCharsets.US_ASCII));
      String response = LineTransport.readLine(socket.getInputStream(), 1000);
      if (!response.startsWith("+")) {
        throw new IOException(response);
      }
      return response.substring(1);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
