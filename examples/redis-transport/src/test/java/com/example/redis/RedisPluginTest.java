// SPDX-License-Identifier: Apache-2.0
package com.example.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.conformancetests.transport.ClientTransportConformance;
import io.cairn.conformancetests.transport.ClientTransportFixture;
import io.cairn.spi.transport.Transport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;

final class RedisPluginTest extends ClientTransportConformance {
  @Override
  protected ClientTransportFixture fixture() {
    return new ClientTransportFixture() {
      @Override
      public Transport transport() {
        var plugin = new RedisPlugin();
        return plugin.create(FixedSettings.context(plugin, Map.of()));
      }

      @Override
      public Client connect(InetSocketAddress address) throws IOException {
        return new RedisClient(address);
      }
    };
  }

  private static final class RedisClient implements ClientTransportFixture.Client {
    private final Socket socket;
    private final BufferedReader in;

    RedisClient(InetSocketAddress address) throws IOException {
      socket = new Socket(address.getAddress(), address.getPort());
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    @Override
    public void put(String key, String value) throws IOException {
      var _ = call("SET", key, value);
    }

    @Override
    public Optional<String> get(String key) throws IOException {
      return call("GET", key).equals("$-1") ? Optional.empty() : Optional.of(in.readLine());
    }

    @Override
    public boolean logIn(String user, String password) throws IOException {
      var _ = call("AUTH", user, password);
      return true;
    }

    private String call(String... words) throws IOException {
      StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
      for (String word : words) {
        request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
      socket.getOutputStream().write(request.toString().getBytes(UTF_8));
      String response = in.readLine();
      if (response == null || response.startsWith("-")) {
        throw new IOException("the request has failed: " + response);
      }
      return response;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
