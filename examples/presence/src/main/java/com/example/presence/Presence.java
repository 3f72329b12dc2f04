// SPDX-License-Identifier: Apache-2.0
package com.example.presence;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * The running instances of a service. An instance that does not renew its registration in time is
 * removed.
 */
public final class Presence {
  private static final String PREFIX = "instances/";

  private final Client etcd;

  /** Creates a registry of instances that stores its data through the client {@code etcd}. */
  public Presence(Client etcd) {
    this.etcd = etcd;
  }

  /**
   * Registers an instance.
   *
   * @param ttl how long the registration lasts without being renewed
   * @return the lease, for {@link #renew}
   */
  public long register(String instance, Duration ttl)
      throws ExecutionException, InterruptedException {
    long lease = etcd.getLeaseClient().grant(ttl.toSeconds()).get().getID();
    PutOption withLease = PutOption.builder().withLeaseId(lease).build();
    etcd.getKVClient().put(bytes(PREFIX + instance), ByteSequence.EMPTY, withLease).get();
    return lease;
  }

  /** Renews a registration, which restarts its time to live. */
  public void renew(long lease) throws ExecutionException, InterruptedException {
    etcd.getLeaseClient().keepAliveOnce(lease).get();
  }

  /** The names of the registered instances, in order. */
  public List<String> instances() throws ExecutionException, InterruptedException {
    GetOption below = GetOption.builder().isPrefix(true).build();
    return etcd.getKVClient().get(bytes(PREFIX), below).get().getKvs().stream()
        .map(entry -> entry.getKey().toString(UTF_8).substring(PREFIX.length()))
        .toList();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
