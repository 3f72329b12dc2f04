// SPDX-License-Identifier: Apache-2.0
package com.example;

import io.cairn.client.CairnClient;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Counts its own starts in the store that the property {@code cairn.endpoints} names. */
@SpringBootApplication
public class Application {
  /** Certificates and the login come from etcdctl's variables. Spring closes the client. */
  @Bean
  CairnClient cairn(@Value("${cairn.endpoints}") String endpoints) {
    return CairnClient.builder().environment().endpoints(endpoints).connect();
  }

  @Bean
  ApplicationRunner countStarts(CairnClient cairn) {
    return arguments -> {
      String starts = cairn.update("starts", "0", n -> Long.toString(Long.parseLong(n) + 1));
      System.out.println("start number " + starts);
    };
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Application.class, arguments);
  }
}
