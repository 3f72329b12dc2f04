// SPDX-License-Identifier: Apache-2.0
package com.example.redis;

import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.plugin.*;
import io.cairn.spi.store.*;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.transport.*;
import io.cairn.spi.transport.sockets.*;
import java.io.*;
import java.net.*;
import java.util.*;

/** Serves GET, SET, DEL and AUTH of Redis on the loopback address. */
public final class RedisPlugin implements TransportPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "resp", PluginDescriptor.Kind.TRANSPORT, PluginDescriptor.SPI_VERSION, "Redis commands");
  }

  @Override
  public List<Option> options() {
    return List.of(Option.number("resp-port", 0, "Local port for Redis clients; 0 for none."));
  }

  @Override
  public List<ListenAddress> addresses(Settings settings) {
    int port = Math.toIntExact(settings.number("resp-port"));
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    return port > 0 ? List.of(new ListenAddress(address, ListenAddress.Security.PLAIN)) : List.of();
  }

  @Override
  public Transport create(PluginContext context) {
    ClientMemory memory = context.get(ClientMemory.class);
    return new SocketTransport(descriptor(), memory, context.log(), RedisPlugin::serve);
  }

  /** A request is an array of strings: {@code *2 CRLF $3 CRLF GET CRLF $1 CRLF k CRLF}. */
  static void serve(SocketClient client) throws IOException {
    InputStream in = client.input();
    List<Bytes> words = new ArrayList<>();
    for (int count = readLength(in, '*', 1, 1024); count > 0; count--) {
      words.add(Bytes.of(in.readNBytes(readLength(in, '$', 0, Integer.MAX_VALUE))));
      require(in.read() == '\r' && in.read() == '\n');
    }
    try {
      execute(client, words);
    } catch (StoreException refusal) {
      client.send(line("-ERR " + refusal.getMessage()));
    }
  }

  private static void execute(SocketClient client, List<Bytes> words) throws IOException {
    KvService kv = client.store().kv();
    Caller caller = client.caller();
    switch (words.getFirst().toUtf8().toUpperCase(Locale.ROOT) + "/" + (words.size() - 1)) {
      case "GET/1" -> {
        var request = RangeRequest.of(KeyRange.single(words.get(1)));
        List<Bytes> found = client.await(kv.range(caller, request)).kvs();
        if (found.isEmpty()) {
          client.send(line("$-1"));
        } else {
          Bytes value = KeyValueFormat.decode(found.getFirst()).value();
          client.send(line("$" + value.length()), value, line(""));
        }
      }
      case "SET/2" -> {
        var _ = client.await(kv.put(caller, PutRequest.of(words.get(1), words.get(2))));
        client.send(line("+OK"));
      }
      case "DEL/1" -> {
        var request = new DeleteRequest(KeyRange.single(words.get(1)), false);
        client.send(line(":" + client.await(kv.delete(caller, request)).deleted()));
      }
      case "AUTH/2" -> {
        var request = new AuthRequest.Authenticate(words.get(1).toUtf8(), words.get(2).toUtf8());
        AuthResult result = client.await(client.store().auth().execute(caller, request));
        client.logIn(((AuthResult.Token) result).token());
        client.send(line("+OK"));
      }
      default -> client.send(line("-ERR unknown command, or wrong number of arguments"));
    }
  }

  private static int readLength(InputStream in, char type, int min, int max) throws IOException {
    require(in.read() == type);
    long length = 0;
    for (int digit = in.read(); digit != '\r'; digit = in.read()) {
      length = 10 * length + digit - '0';
      require(digit >= '0' && digit <= '9' && length <= max);
    }
    require(in.read() == '\n' && length >= min);
    return (int) length;
  }

  private static void require(boolean isValid) throws ProtocolException {
    if (!isValid) {
      throw new ProtocolException("the request is not an array of strings in RESP");
    }
  }

  private static Bytes line(String text) {
    return Bytes.utf8(text.replace('\r', ' ').replace('\n', ' ') + "\r\n");
  }
}
