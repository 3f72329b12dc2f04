// SPDX-License-Identifier: Apache-2.0
package com.example.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.List;

/** {@link Counter} with jetcd. */
final class JetcdCounter {
  private JetcdCounter() {}

  static long increment(Client etcd, String name) {
    ByteSequence key = ByteSequence.from(name, UTF_8);
    while (true) {
      List<KeyValue> old = etcd.getKVClient().get(key).join().getKvs();
      long revision = old.isEmpty() ? 0 : old.getFirst().getModRevision();
      long next = old.isEmpty() ? 1 : Long.parseLong(old.getFirst().getValue().toString(UTF_8)) + 1;
      Cmp unchanged = new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(revision));
      Op put = Op.put(key, ByteSequence.from(Long.toString(next), UTF_8), PutOption.DEFAULT);
      if (etcd.getKVClient().txn().If(unchanged).Then(put).commit().join().isSucceeded()) {
        return next;
      }
    }
  }
}
