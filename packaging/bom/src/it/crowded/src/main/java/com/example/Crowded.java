// SPDX-License-Identifier: Apache-2.0
package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.client.Lock;
import io.cairn.client.Mirror;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.time.Duration;

/** Uses Cairn's client and jetcd together, from one shaded jar. */
public final class Crowded {
  private Crowded() {}

  public static void main(String[] arguments) {
    String url = arguments[0];
    // The jar's service files are not merged, so jetcd lacks its default policy.
    try (Client jetcd = Client.builder().loadBalancerPolicy("pick_first").endpoints(url).build();
        CairnClient cairn =
            CairnClient.builder().endpoints(url).timeout(Duration.ofMinutes(1)).connect();
        Lock lock = cairn.lock("lock")) {
      Mirror mirror = cairn.mirror(Keys.all());
      String key = "token/" + lock.fencingToken();
      jetcd.getKVClient().put(ByteSequence.from(key, UTF_8), ByteSequence.EMPTY).join();
      mirror.sync();
      System.out.println(mirror.get(key).orElseThrow());
    }
  }
}
