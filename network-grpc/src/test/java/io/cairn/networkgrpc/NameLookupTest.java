// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.virtualtime.VirtualTime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests lookups while the name server responds late or not at all. */
final class NameLookupTest {
  private static final long HALF_A_SECOND = TimeUnit.MILLISECONDS.toNanos(500);

  private final VirtualTime time = new VirtualTime();
  private final Map<String, String> names = new TreeMap<>();

  /** The lookup threads that were started. Each completes only when the test runs it. */
  private final List<Runnable> threads = new ArrayList<>();

  private final NameLookup lookup =
      new NameLookup(this::addressesOf, threads::add, time, time.lane("peer-network"));

  private InetAddress[] addressesOf(String host) throws UnknownHostException {
    String address = names.get(host);
    if (address == null) {
      throw new UnknownHostException(host);
    }
    return new InetAddress[] {InetAddress.ofLiteral(address)};
  }

  private List<List<InetSocketAddress>> find(String host) {
    List<List<InetSocketAddress>> found = new ArrayList<>();
    lookup.find(new PeerUrl(false, host, 2380), HALF_A_SECOND, found::add);
    return found;
  }

  private void nameServerAnswers() {
    List<Runnable> waiting = List.copyOf(threads);
    threads.clear();
    waiting.forEach(Runnable::run);
    time.run();
  }

  private static List<InetSocketAddress> at(String address) {
    return List.of(new InetSocketAddress(InetAddress.ofLiteral(address), 2380));
  }

  @Test
  void addressIsItsOwnAnswer() {
    assertThat(find("10.0.0.1")).containsExactly(at("10.0.0.1"));
    assertThat(threads).isEmpty();
  }

  @Test
  void silentNameServerHoldsOneThreadPerHost() {
    for (int i = 0; i < 100; i++) {
      List<List<InetSocketAddress>> found = find("m1");
      time.passMillis(500);
      assertThat(found).containsExactly(List.of());
    }
    assertThat(threads).hasSize(1);
  }

  @Test
  void hostDoesNotWaitForTheNameOfAnother() {
    names.put("m2", "10.0.0.2");
    List<List<InetSocketAddress>> silent = find("m1");
    List<List<InetSocketAddress>> found = find("m2");

    threads.getLast().run();
    time.run();

    assertThat(found).containsExactly(at("10.0.0.2"));
    assertThat(silent).isEmpty();
  }

  @Test
  void lastKnownAddressIsUsedWithoutNameServer() {
    names.put("m1", "10.0.0.1");
    find("m1");
    nameServerAnswers();

    List<List<InetSocketAddress>> silent = find("m1");
    time.passMillis(500);
    names.clear();
    nameServerAnswers();
    List<List<InetSocketAddress>> failing = find("m1");
    nameServerAnswers();

    assertThat(silent).containsExactly(at("10.0.0.1"));
    assertThat(failing).containsExactly(at("10.0.0.1"));
  }

  @Test
  void newAddressReplacesTheLastKnownOne() {
    names.put("m1", "10.0.0.1");
    find("m1");
    nameServerAnswers();
    names.put("m1", "10.0.0.9");

    List<List<InetSocketAddress>> found = find("m1");
    nameServerAnswers();

    assertThat(found).containsExactly(at("10.0.0.9"));
  }

  @Test
  void lookUpsAreBounded() {
    for (int i = 0; i < NameLookup.HOSTS_MAX; i++) {
      find("host-" + i);
    }

    List<List<InetSocketAddress>> found = find("one-more");

    assertThat(found).containsExactly(List.of());
    assertThat(threads).hasSize(NameLookup.HOSTS_MAX);
  }
}
