// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static io.cairn.races.Threads.join;
import static io.cairn.spi.store.Caller.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.util.concurrent.CompletionException;

/** The clients of the tests of whole members. They all use one key. */
final class Requests {
  static final Bytes KEY = Bytes.utf8("key");
  static final Bytes VALUE = Bytes.utf8("v".repeat(400));

  private Requests() {}

  /** Writes the key {@code count} times, and returns the last revision. */
  static long put(StoreService store, int count) {
    long revision = 0;
    for (int i = 0; i < count; i++) {
      revision = join(store.kv().put(LOCAL, PutRequest.of(KEY, VALUE))).header().revision();
    }
    return revision;
  }

  static RangeResult get(StoreService store) {
    return join(store.kv().range(LOCAL, RangeRequest.of(KeyRange.single(KEY))));
  }

  /** Checks that each write through one member is visible at once through the other. */
  static void assertReadsItsWrites(StoreService writer, StoreService reader) {
    for (int i = 0; i < 3; i++) {
      long written = put(writer, 1);
      assertThat(KeyValueFormat.decode(get(reader).kvs().getFirst()).modRevision())
          .isGreaterThanOrEqualTo(written);
    }
  }

  /**
   * Checks that a serializable read gives the key's state at a revision, unless it is compacted.
   */
  static void assertReadsHistory(StoreService store, long revision) {
    var request = RangeRequest.of(KeyRange.ALL).withRevision(revision).withSerializable(true);
    unless(
        Reason.Compacted.class,
        () ->
            assertThat(join(store.kv().range(LOCAL, request)).kvs())
                .map(KeyValueFormat::decode)
                .singleElement()
                .returns(revision, KeyValue::modRevision)
                .returns(VALUE, KeyValue::value));
  }

  /** Runs requests that the store may refuse for one reason. */
  static void unless(Class<? extends Reason> permitted, Runnable requests) {
    try {
      requests.run();
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof StoreException refusal
          && permitted.isInstance(refusal.reason()))) {
        throw e;
      }
    }
  }
}
