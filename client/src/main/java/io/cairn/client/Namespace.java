// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.List;

/** Adds a prefix to the keys of requests, and removes it from the entries of responses. */
record Namespace(Bytes prefix) {
  static final Namespace ROOT = new Namespace(Bytes.EMPTY);

  Namespace child(Bytes more) {
    return new Namespace(qualify(more));
  }

  /** Decodes a copy of the record, because a slice would keep the store's large array in memory. */
  Entry decode(Bytes encoded) {
    KeyValue kv = KeyValueFormat.decode(encoded.compact());
    return new Entry(
        prefix.isEmpty()
            ? kv
            : new KeyValue(
                kv.key().slice(prefix.length(), kv.key().length()),
                kv.createRevision(),
                kv.modRevision(),
                kv.version(),
                kv.value(),
                kv.lease()));
  }

  KeyRange qualify(KeyRange range) {
    if (prefix.isEmpty()) {
      return range;
    }
    Bytes first = qualify(range.key());
    if (range.isSingle()) {
      return KeyRange.single(first);
    }
    return new KeyRange(
        first, range.isOpenEnded() ? KeyRange.prefix(prefix).end() : qualify(range.end()));
  }

  RangeRequest qualify(RangeRequest read) {
    return prefix.isEmpty() ? read : read.withRange(qualify(read.range()));
  }

  PutRequest qualify(PutRequest put) {
    return prefix.isEmpty()
        ? put
        : new PutRequest(
            qualify(put.key()),
            put.value(),
            put.lease(),
            put.prevKv(),
            put.ignoreValue(),
            put.ignoreLease());
  }

  DeleteRequest qualify(DeleteRequest delete) {
    return new DeleteRequest(qualify(delete.range()), delete.prevKv());
  }

  TxnRequest qualify(TxnRequest txn) {
    return prefix.isEmpty()
        ? txn
        : new TxnRequest(
            txn.compares().stream().map(this::qualify).toList(),
            qualify(txn.success()),
            qualify(txn.failure()));
  }

  private Compare qualify(Compare compare) {
    return new Compare(
        compare.result(), compare.target(), qualify(compare.range()), compare.operand());
  }

  private List<Operation> qualify(List<Operation> operations) {
    return operations.stream()
        .<Operation>map(operation ->
            switch (operation) {
              case RangeRequest read -> qualify(read);
              case PutRequest put -> qualify(put);
              case DeleteRequest delete -> qualify(delete);
              case TxnRequest nested -> qualify(nested);
              case Operation.Missing missing -> missing;
            })
        .toList();
  }

  private Bytes qualify(Bytes key) {
    byte[] whole = new byte[prefix.length() + key.length()];
    prefix.copyTo(whole, 0);
    key.copyTo(whole, prefix.length());
    return Bytes.of(whole);
  }
}
