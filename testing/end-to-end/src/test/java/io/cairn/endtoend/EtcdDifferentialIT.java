// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeRequest;
import io.cairn.apiprotos.etcdserverpb.ResponseHeader;
import io.cairn.endtoend.EtcdRecording.Exchange;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cairn responds to random requests as etcd 3.7 does, and stores the same history. */
@Concurrent
final class EtcdDifferentialIT {
  private static final int REQUESTS = 2_500;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void responsesAndHashesEqualThoseOfEtcd(long seed) throws Exception {
    EtcdRecording.assertSameResponses(
        "keys-" + seed, directory, client -> new Session(seed).run(client), "--unsafe-no-fsync");
  }

  /** The requests of one seed. They depend on the revisions in earlier responses. */
  private static final class Session {
    private final RandomHistory history;
    private final List<Exchange> exchanges = new ArrayList<>();

    Session(long seed) {
      history = new RandomHistory(seed);
    }

    List<Exchange> run(GrpcClient client) {
      for (int i = 0; i < REQUESTS; i++) {
        long lease = 7001L + i / 200;
        if (i % 200 == 0) {
          send(
              LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build(),
              client.lease()::leaseGrant);
          history.lease(lease);
        } else if (i % 200 == 150) {
          send(LeaseRevokeRequest.newBuilder().setID(lease).build(), client.lease()::leaseRevoke);
        } else if (i % 300 == 299) {
          send(history.compaction(), client.kv()::compact);
          send(HashKVRequest.getDefaultInstance(), client.maintenance()::hashKV);
        } else if (history.chance(40)) {
          send(history.put(), client.kv()::put);
        } else if (history.chance(40)) {
          send(history.range(), client.kv()::range);
        } else if (history.chance(30)) {
          send(history.delete(), client.kv()::deleteRange);
        } else {
          send(history.txn(), client.kv()::txn);
        }
      }
      send(HashKVRequest.getDefaultInstance(), client.maintenance()::hashKV);
      return exchanges;
    }

    private <R extends Message> void send(R request, Function<R, Message> method) {
      String text;
      try {
        Message response = method.apply(request);
        var field = response.getDescriptorForType().findFieldByName("header");
        var header = (ResponseHeader) response.getField(field);
        history.revision(header.getRevision());
        ResponseHeader anonymous =
            header.toBuilder().clearClusterId().clearMemberId().clearLeaderId().build();
        text = TextFormat.printer().printToString(response.toBuilder().setField(field, anonymous));
      } catch (StatusRuntimeException e) {
        text = e.getStatus().getCode() + " " + e.getStatus().getDescription();
      }
      exchanges.add(new Exchange(request, text));
    }
  }
}
