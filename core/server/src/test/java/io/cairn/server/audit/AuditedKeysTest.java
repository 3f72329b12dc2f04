// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.GatewayServices;
import io.cairn.environment.JsonEventLog;
import io.cairn.server.requests.HookedStore;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.virtualtime.NamedLane;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests which calls are recorded when auditing is limited to reads of certain keys. */
final class AuditedKeysTest {
  private static final Caller CALLER = new Caller(null, null, false, false, Caller.Call.ENDLESS);

  private final ByteArrayOutputStream file = new ByteArrayOutputStream();

  /** Audits a store whose calls all succeed at once, without a result. */
  static StoreService audited(AuditOptions options, Recorder recorder) {
    return HookedStore.of(
        (StoreService) stub(StoreService.class), new AuditHook(options, recorder));
  }

  private static Object stub(Class<?> service) {
    return Proxy.newProxyInstance(
        service.getClassLoader(),
        new Class<?>[] {service},
        (_, method, _) ->
            method.getReturnType() == CompletionStage.class
                ? CompletableFuture.completedFuture(null)
                : stub(method.getReturnType()));
  }

  private KvService audited() {
    Lane lane = NamedLane.direct("audit");
    EventLog log = new JsonEventLog(List.of(), EventLog.Level.INFO, JsonEventLog.Form.JSON);
    TimeSource time =
        new TimeSource() {
          @Override
          public long nanos() {
            return 0;
          }

          @Override
          public long wallMillis() {
            return 0;
          }
        };
    return audited(
            new AuditOptions(Path.of("unused"), 1, 0, List.of(), List.of(Bytes.utf8("/shop/"))),
            new Recorder(
                new AuditLog(file, lane, log, 1 << 20),
                AccessControl.open(),
                (_, _) -> CompletableFuture.completedFuture(Identity.ANONYMOUS),
                time,
                GatewayServices::textOf))
        .kv();
  }

  private static PutRequest put(String key, boolean previous) {
    return new PutRequest(Bytes.utf8(key), Bytes.EMPTY, 0, previous, previous, false);
  }

  /**
   * A put that returns the previous value may also leave the value unchanged, which makes it a read
   * in effect.
   */
  @Test
  void writesThatReturnFormerValuesAreReads() {
    KvService kv = audited();

    var _ = kv.put(CALLER, put("/shop/a", true));
    var _ = kv.put(CALLER, put("/shop/b", false));
    var _ = kv.put(CALLER, put("/other", true));
    var _ = kv.delete(CALLER, new DeleteRequest(KeyRange.prefix(Bytes.utf8("/shop/c")), true));
    var _ = kv.delete(CALLER, new DeleteRequest(KeyRange.prefix(Bytes.utf8("/shop/d")), false));
    var _ =
        kv.txn(
            CALLER,
            new TxnRequest(
                List.of(), List.of(put("/shop/e", true)), List.of(put("/shop/f", false))));

    assertThat(file.toString(UTF_8).lines())
        .extracting(
            line -> line.replaceAll(".*\"call\":\"([^\"]+)\",\"key\":\"([^\"]+)\".*", "$1 $2"))
        .containsExactly("Put /shop/a", "DeleteRange /shop/c", "Txn/Put /shop/e");
  }
}
