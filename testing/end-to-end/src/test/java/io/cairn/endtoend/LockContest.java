// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.apiprotos.v3lockpb.LockRequest;
import io.cairn.apiprotos.v3lockpb.UnlockRequest;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Clients that contend for one lock. Each holder writes a presence key in a transaction that is
 * conditional on the lock's key. The same transaction reads the presence keys of any other holders.
 */
public final class LockContest {
  private static final ByteString NAME = ByteString.copyFromUtf8("contest");
  private static final ByteString PRESENT = ByteString.copyFromUtf8("present/");
  private static final ByteString PRESENT_END = ByteString.copyFromUtf8("present0");
  private static final long TTL_SECONDS = 20;
  private static final long CALL_SECONDS_MAX = 60;

  private final List<GrpcClient> clients;

  /** Creates a contest whose contenders may use any of {@code clients}. */
  public LockContest(List<GrpcClient> clients) {
    this.clients = clients;
  }

  /**
   * Lets {@code count} contenders take the lock, each several times.
   *
   * @return the number of holders observed at each acquisition
   */
  public List<Integer> run(int count, int rounds, long secondsMax)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<Integer> present = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<List<Integer>>> contenders = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        int number = i;
        contenders.add(threads.submit(() -> contend(number, rounds)));
      }
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
      for (Future<List<Integer>> contender : contenders) {
        present.addAll(contender.get(end - System.nanoTime(), TimeUnit.NANOSECONDS));
      }
    }
    return present;
  }

  private List<Integer> contend(int number, int rounds) {
    List<Integer> present = new ArrayList<>();
    for (int tries = number; present.size() < rounds; tries++) {
      try {
        int seen = hold(clients.get(tries % clients.size()), number, tries % 3 == 0);
        if (seen > 0) {
          present.add(seen);
        }
      } catch (StatusRuntimeException e) {
        // The member or the leader has failed. The contender retries on another member with a new
        // lease.
      }
    }
    return present;
  }

  /** Acquires the lock once, and releases it by unlocking or by revoking the lease. */
  private static int hold(GrpcClient client, int number, boolean byLease) {
    long lease =
        client
            .lease()
            .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
            .getID();
    ByteString lock =
        client
            .lock()
            .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
            .lock(LockRequest.newBuilder().setName(NAME).setLease(lease).build())
            .getKey();
    ByteString presence = PRESENT.concat(ByteString.copyFromUtf8(Integer.toString(number)));
    TxnResponse entered =
        client
            .kv()
            .txn(
                whileHeld(lock)
                    .addSuccess(
                        RequestOp.newBuilder()
                            .setRequestPut(
                                PutRequest.newBuilder().setKey(presence).setLease(lease)))
                    .addSuccess(
                        RequestOp.newBuilder()
                            .setRequestRange(
                                RangeRequest.newBuilder().setKey(PRESENT).setRangeEnd(PRESENT_END)))
                    .build());
    if (byLease) {
      // The lock key and the presence key are deleted in the same revision.
      client.revoke(lease);
    } else {
      var _ =
          client
              .kv()
              .txn(
                  whileHeld(lock)
                      .addSuccess(
                          RequestOp.newBuilder()
                              .setRequestDeleteRange(
                                  DeleteRangeRequest.newBuilder().setKey(presence)))
                      .build());
      var _ = client.lock().unlock(UnlockRequest.newBuilder().setKey(lock).build());
    }
    return entered.getSucceeded() ? entered.getResponses(1).getResponseRange().getKvsCount() : 0;
  }

  private static TxnRequest.Builder whileHeld(ByteString lock) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(lock)
                .setTarget(Compare.CompareTarget.VERSION)
                .setResult(Compare.CompareResult.GREATER)
                .setVersion(0));
  }
}
