// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.internal.coordination.Locks;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The transaction of an earlier call arrives late, as from a member that was cut off. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LateLockCallsTest {
  private EmbeddedServer server;
  private StoreService store;
  private Locks locks;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = EmbeddedServer.start("--data-dir=" + folder.resolve("data"), "--backend=memory");
    store = server.store();
    locks = new Locks(store);
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @Test
  void lateUnlockLeavesALockThatWasAcquiredAgain() throws Exception {
    Bytes name = Bytes.utf8("again");
    long lease = grant();
    Bytes key = await(locks.lock(Caller.LOCAL, name, lease)).key();
    CompletableFuture<TxnRequest> unlock = new CompletableFuture<>();
    var _ = cutOff(unlock).unlock(Caller.LOCAL, key);
    TxnRequest late = await(unlock);

    var held = await(locks.lock(Caller.LOCAL, name, lease));
    var _ = await(store.kv().txn(Caller.LOCAL, late));

    assertThat(readModRevision(key)).isEqualTo(held.header().revision());
  }

  @Test
  void waiterRewritesAKeyThatALateCallHasWrittenAndMayWithdraw() throws Exception {
    Bytes name = Bytes.utf8("waiting");
    long lease = grant();
    Bytes holder = await(locks.lock(Caller.LOCAL, name, grant())).key();
    var waiting = locks.lock(Caller.LOCAL, name, lease);

    Bytes key = Bytes.utf8("waiting/" + Long.toHexString(lease));
    PutRequest late = new PutRequest(key, Bytes.EMPTY, lease, false, true, false);
    long written = await(store.kv().put(Caller.LOCAL, late)).header().revision();
    var _ = await(locks.unlock(Caller.LOCAL, holder));

    assertThat(readModRevision(await(waiting).key())).isGreaterThan(written);
  }

  /** Returns locks whose first transaction goes to {@code sent}, and gets no response. */
  private Locks cutOff(CompletableFuture<TxnRequest> sent) {
    KvService kv =
        proxy(
            KvService.class,
            (_, method, arguments) -> {
              if (arguments[1] instanceof TxnRequest txn) {
                sent.complete(txn);
                return new CompletableFuture<>();
              }
              return method.invoke(store.kv(), arguments);
            });
    return new Locks(
        proxy(
            StoreService.class,
            (_, method, arguments) ->
                method.getName().equals("kv") ? kv : method.invoke(store, arguments)));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private long grant() throws Exception {
    return await(store.lease().grant(Caller.LOCAL, 0, 600)).id();
  }

  /** Returns 0 if the key does not exist. */
  private long readModRevision(Bytes key) throws Exception {
    var found = await(store.kv().range(Caller.LOCAL, RangeRequest.of(KeyRange.single(key)))).kvs();
    return found.isEmpty() ? 0 : KeyValueFormat.decode(found.getFirst()).modRevision();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
