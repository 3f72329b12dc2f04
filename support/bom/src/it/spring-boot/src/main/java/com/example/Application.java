// SPDX-License-Identifier: Apache-2.0
package com.example;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Starts a member as a bean, writes a key through Java and reads it over the network. */
@SpringBootApplication
public class Application {
  @Bean
  EmbeddedServer cairn() throws StartException {
    return EmbeddedServer.start("--data-dir=target/data", "--backend=memory", "--log-level=warn");
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (var context = SpringApplication.run(Application.class, arguments);
        HttpClient client = HttpClient.newHttpClient()) {
      EmbeddedServer server = context.getBean(EmbeddedServer.class);
      PutRequest put = PutRequest.of(Bytes.utf8("key"), Bytes.utf8("value"));
      server.store().kv().put(Caller.LOCAL, put).toCompletableFuture().join();

      URI range = server.clientUrl().resolve("/v3/kv/range");
      var body = HttpRequest.BodyPublishers.ofString("{\"key\":\"a2V5\"}");
      HttpRequest request = HttpRequest.newBuilder(range).POST(body).build();
      String response = client.send(request, HttpResponse.BodyHandlers.ofString()).body();
      if (!response.contains("\"value\":\"dmFsdWU=\"")) {
        throw new IllegalStateException("the response lacks the value: " + response);
      }
    }
  }
}
