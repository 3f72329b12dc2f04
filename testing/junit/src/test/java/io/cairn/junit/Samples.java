// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.StoreService;
import io.etcd.jetcd.Client;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Sample user tests, which {@link JUnitVersionsTest} runs under each JUnit version. */
final class Samples {
  private Samples() {}

  /** Each test has a store of its own. */
  @CairnStore
  static class OwnStores {
    @BeforeEach
    void fill(TestStore store) {
      assertThat(store.getAll("")).isEmpty();
      store.put("key", "value");
    }

    @Test
    void one(TestStore store, URI endpoint, StoreService service, Client client) {
      assertThat(store.get("key")).hasValue("value");
      assertThat(endpoint).isEqualTo(store.endpoint());
      assertThat(service).isSameAs(store.service());
      assertThat(client).isNotNull();
    }

    @Test
    void other(TestStore store, @CairnStore TestStore second) {
      assertThat(store.get("key")).hasValue("value");
      assertThat(second.get("key")).isEmpty();
    }

    @Nested
    class Inner {
      @Test
      void inherits(TestStore store) {
        assertThat(store.get("key")).hasValue("value");
      }
    }
  }

  /** All tests share one store. */
  @CairnStore(shared = true)
  static class OneStore {
    private static final Set<URI> SEEN = ConcurrentHashMap.newKeySet();

    @BeforeAll
    static void before(URI endpoint) {
      SEEN.add(endpoint);
    }

    @Test
    void one(URI endpoint) {
      SEEN.add(endpoint);
    }

    @Nested
    class Inner {
      @Test
      void other(URI endpoint) {
        SEEN.add(endpoint);
      }
    }

    @AfterAll
    static void after(TestStore store) {
      assertThat(SEEN).containsExactly(store.endpoint());
    }
  }

  /** Stores in fields. */
  @SuppressWarnings("NullAway") // The extension sets the field before any method runs.
  static class Fields {
    @CairnStore TestStore own;

    @BeforeEach
    void fill(TestStore store) {
      assertThat(store).isSameAs(own);
      assertThat(own.getAll("")).isEmpty();
      own.put("key", "value");
    }

    @Test
    void one() {
      assertThat(own.get("key")).hasValue("value");
    }

    @Test
    void other() {
      assertThat(own.get("key")).hasValue("value");
    }
  }

  /** A store in a static field, for the whole class. */
  @SuppressWarnings("NullAway") // As above.
  static class StaticField {
    @CairnStore static TestStore store;

    @BeforeAll
    static void fill() {
      store.put("key", "value");
    }

    @Test
    void one(TestStore same) {
      assertThat(same).isSameAs(store);
      assertThat(same.get("key")).hasValue("value");
    }
  }

  /** A store for the whole class, in a field of its one instance. */
  @SuppressWarnings("NullAway") // As above.
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class OneInstance {
    @CairnStore(shared = true)
    TestStore store;

    @BeforeAll
    void fill() {
      store.put("key", "value");
    }

    @RepeatedTest(2)
    void test() {
      assertThat(store.get("key")).hasValue("value");
    }

    @AfterAll
    void check(TestStore same) {
      assertThat(same).isSameAs(store);
    }
  }

  /** Each test connects a client to the shared store. */
  @CairnStore(shared = true)
  static class ClientsOfOneStore {
    @BeforeAll
    static void before(Client ofAll) {
      assertThat(ofAll).isNotNull();
    }

    @RepeatedTest(3)
    void test(TestStore store, Client own) {
      assertThat(own).isNotNull();
      assertThat(store.clients()).as("this one, and that of the class").isEqualTo(2);
    }
  }

  /** A failing test, whose report must include the store's activity. */
  @CairnStore
  static class Failing {
    @Test
    void fails(TestStore store) {
      store.put("port", "80");
      assertThat(store.get("port")).hasValue("443");
    }
  }

  /** Fails during setup, before the test runs. */
  @CairnStore(shared = true)
  static class FailingBefore {
    @BeforeAll
    static void before(TestStore store) {
      store.put("port", "80");
      assertThat(store.get("port")).hasValue("443");
    }

    @Test
    void test() {}
  }

  /** Requests a per-test store before any test has started. */
  @CairnStore
  static class TooEarly {
    @BeforeAll
    static void before(TestStore store) {
      store.put("key", "value");
    }

    @Test
    void test() {}
  }
}
