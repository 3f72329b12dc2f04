// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.migration;

import static io.cairn.endtoend.migration.Store.delete;
import static io.cairn.endtoend.migration.Store.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.wrong.Fault;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A creation that got no response cannot bring its key back, on Cairn or on etcd. */
@Concurrent
@Tag("soak")
final class LateWriteIT {
  private final CompletableFuture<TxnRequest> held = new CompletableFuture<>();
  @AutoClose private Migrations test;

  @BeforeEach
  void start(@TempDir Path directory) {
    test = new Migrations(directory);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeIsVoidBeforeItsKeyIsDeleted(boolean towardsEtcd) throws Exception {
    Store source = test.cairn();
    Store target = towardsEtcd ? test.etcd() : test.cairn();
    Tool follower = createWithoutResponse(source, target);

    source.write(delete("job", ""));
    follower.replays(target, 3);

    assertThatHeldWriteFails(target);
    test.switchOver(source, target).succeeds();
    assertThat(target.state()).isEqualTo(source.state());
  }

  @Test
  void switchVoidsTheWriteOfItsPredecessor() throws Exception {
    Store source = test.etcd();
    Store target = test.cairn();
    createWithoutResponse(source, target).close();

    test.switchOver(source, target).succeeds();
    target.write(delete("job", ""));

    assertThatHeldWriteFails(target);
  }

  @Test
  void nothingIsCompactedWithoutADoubt() throws Exception {
    Store source = test.etcd();
    Store target = test.cairn();
    source.fill("job", 20);
    test.follow(source, target).replays(target, 21).close();

    test.switchOver(source, target).succeeds();

    assertThat(List.of(source.hash(), target.hash())).allMatch(hash -> hash.compactRevision() < 0);
  }

  private Tool createWithoutResponse(Store source, Store target) throws Exception {
    Fault stall =
        Fault.answering((request, right) -> {
          if (Store.isReplayed(request) && held.complete((TxnRequest) request)) {
            throw Status.UNAVAILABLE.asRuntimeException();
          }
          return right.ask(request);
        });
    source.write(put("job", 0));
    return test.follow(source, test.behind(target, stall), "--to-is-copy").replays(target, 2);
  }

  private void assertThatHeldWriteFails(Store target) {
    GrpcClient client = test.keep(new GrpcClient("127.0.0.1", target.port()));
    assertThatThrownBy(() -> client.kv().txn(held.resultNow())).hasMessageContaining("compacted");
    assertThat(target.all().kvs()).isEmpty();
  }
}
