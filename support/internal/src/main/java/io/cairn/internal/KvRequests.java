// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.MalformedMessage;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.WireCursor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the requests of etcd's KV service directly into the store's requests. Clients send these
 * messages, and the log holds them.
 *
 * <p>Each message has a class that collects its fields, because a field's value is not final until
 * the whole message has been read. A field may appear twice, in which case the last value wins. A
 * message in a oneof may come in several parts, which are merged.
 *
 * <p><b>Failure.</b> {@link MalformedMessage}, or {@link StoreException} for a transaction with too
 * many elements.
 */
public final class KvRequests {

  /** The memory overhead of one comparison or operation in a transaction, including its result. */
  private static final int ELEMENT_BYTES = 192;

  // The SPI declares constants in the order of etcd's numbers.
  private static final SortOrder[] ORDERS = SortOrder.values();
  private static final SortTarget[] SORT_TARGETS = SortTarget.values();
  private static final Compare.Result[] RESULTS = Compare.Result.values();
  private static final Compare.Target[] TARGETS = Compare.Target.values();

  private KvRequests() {}

  /** Reads a {@code RangeRequest}. */
  public static RangeRequest range(WireCursor in) {
    RangeFields fields = new RangeFields();
    fields.merge(in);
    return fields.request();
  }

  /** Reads a {@code PutRequest}. */
  public static PutRequest put(WireCursor in) {
    PutFields fields = new PutFields();
    fields.merge(in);
    return fields.request();
  }

  /** Reads a {@code DeleteRangeRequest}. */
  public static DeleteRequest delete(WireCursor in) {
    DeleteFields fields = new DeleteFields();
    fields.merge(in);
    return fields.request();
  }

  /** Reads a {@code TxnRequest} of at most {@code elementsMax} comparisons and operations. */
  public static TxnRequest txn(WireCursor in, int elementsMax) {
    TxnFields fields = new TxnFields(new ElementLimit(elementsMax));
    fields.merge(in);
    return fields.request();
  }

  /** Returns the memory that a decoded transaction uses in addition to its encoded bytes. */
  public static long decodedBytes(TxnRequest txn) {
    return (long) ELEMENT_BYTES * txn.compares().size()
        + decodedBytes(txn.success())
        + decodedBytes(txn.failure());
  }

  private static long decodedBytes(List<Operation> operations) {
    long bytes = (long) ELEMENT_BYTES * operations.size();
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i) instanceof TxnRequest nested) {
        bytes += decodedBytes(nested);
      }
    }
    return bytes;
  }

  /** Reads a {@code CompactionRequest}. */
  public static CompactRequest compact(WireCursor in) {
    long revision = 0;
    boolean physical = false;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case 0x08 -> revision = in.varint();
        case 0x10 -> physical = in.bool();
        default -> in.skip(tag);
      }
    }
    return new CompactRequest(revision, physical);
  }

  /** Collects the fields of a transaction's operation. */
  private interface Fields {
    void merge(WireCursor in);

    Operation request();
  }

  private static final class RangeFields implements Fields {
    private Bytes key = Bytes.EMPTY;
    private Bytes rangeEnd = Bytes.EMPTY;
    private long limit;
    private long revision;
    private SortOrder order = SortOrder.NONE;
    private SortTarget target = SortTarget.KEY;
    private boolean serializable;
    private boolean keysOnly;
    private boolean countOnly;
    private long minModRevision;
    private long maxModRevision;
    private long minCreateRevision;
    private long maxCreateRevision;

    @Override
    public void merge(WireCursor in) {
      while (in.hasMore()) {
        int tag = in.tag();
        switch (tag) {
          case 0x0a -> key = in.bytes();
          case 0x12 -> rangeEnd = in.bytes();
          case 0x18 -> limit = in.varint();
          case 0x20 -> revision = in.varint();
          case 0x28 -> order = in.constant(ORDERS);
          case 0x30 -> target = in.constant(SORT_TARGETS);
          case 0x38 -> serializable = in.bool();
          case 0x40 -> keysOnly = in.bool();
          case 0x48 -> countOnly = in.bool();
          case 0x50 -> minModRevision = in.varint();
          case 0x58 -> maxModRevision = in.varint();
          case 0x60 -> minCreateRevision = in.varint();
          case 0x68 -> maxCreateRevision = in.varint();
          default -> in.skip(tag);
        }
      }
    }

    @Override
    public RangeRequest request() {
      return new RangeRequest(
          new KeyRange(key, rangeEnd),
          limit,
          revision,
          order,
          target,
          serializable,
          keysOnly,
          countOnly,
          minModRevision,
          maxModRevision,
          minCreateRevision,
          maxCreateRevision);
    }
  }

  private static final class PutFields implements Fields {
    private Bytes key = Bytes.EMPTY;
    private Bytes value = Bytes.EMPTY;
    private long lease;
    private boolean prevKv;
    private boolean ignoreValue;
    private boolean ignoreLease;

    @Override
    public void merge(WireCursor in) {
      while (in.hasMore()) {
        int tag = in.tag();
        switch (tag) {
          case 0x0a -> key = in.bytes();
          case 0x12 -> value = in.bytes();
          case 0x18 -> lease = in.varint();
          case 0x20 -> prevKv = in.bool();
          case 0x28 -> ignoreValue = in.bool();
          case 0x30 -> ignoreLease = in.bool();
          default -> in.skip(tag);
        }
      }
    }

    @Override
    public PutRequest request() {
      return new PutRequest(key, value, lease, prevKv, ignoreValue, ignoreLease);
    }
  }

  private static final class DeleteFields implements Fields {
    private Bytes key = Bytes.EMPTY;
    private Bytes rangeEnd = Bytes.EMPTY;
    private boolean prevKv;

    @Override
    public void merge(WireCursor in) {
      while (in.hasMore()) {
        int tag = in.tag();
        switch (tag) {
          case 0x0a -> key = in.bytes();
          case 0x12 -> rangeEnd = in.bytes();
          case 0x18 -> prevKv = in.bool();
          default -> in.skip(tag);
        }
      }
    }

    @Override
    public DeleteRequest request() {
      return new DeleteRequest(new KeyRange(key, rangeEnd), prevKv);
    }
  }

  /** Counts the elements of a transaction, including the elements of nested transactions. */
  private static final class ElementLimit {
    private int left;

    ElementLimit(int elementsMax) {
      this.left = elementsMax;
    }

    void count() {
      if (--left < 0) {
        throw new StoreException(new Reason.TooManyOperations());
      }
    }
  }

  private static final class TxnFields implements Fields {
    private final ElementLimit limit;
    private List<Compare> compares = List.of();
    private List<Operation> success = List.of();
    private List<Operation> failure = List.of();

    TxnFields(ElementLimit limit) {
      this.limit = limit;
    }

    @Override
    public void merge(WireCursor in) {
      while (in.hasMore()) {
        int tag = in.tag();
        switch (tag) {
          case 0x0a -> compares = with(compares, compare(in));
          case 0x12 -> success = with(success, operation(in, limit));
          case 0x1a -> failure = with(failure, operation(in, limit));
          default -> in.skip(tag);
        }
      }
    }

    @Override
    public TxnRequest request() {
      return new TxnRequest(compares, success, failure);
    }

    /**
     * Returns {@code list} with {@code element} appended. Most lists have at most one element, so a
     * growable list is created only when a second element is added.
     */
    private <T> List<T> with(List<T> list, T element) {
      limit.count();
      if (list.isEmpty()) {
        return List.of(element);
      }
      List<T> grown = list;
      if (list.size() == 1) {
        grown = new ArrayList<>(8);
        grown.add(list.getFirst());
      }
      grown.add(element);
      return grown;
    }
  }

  private static Compare compare(WireCursor in) {
    Compare.Result result = Compare.Result.EQUAL;
    Compare.Target target = Compare.Target.VERSION;
    Bytes key = Bytes.EMPTY;
    Bytes rangeEnd = Bytes.EMPTY;
    Compare.Operand operand = Compare.Operand.None.INSTANCE;
    int outer = in.enter();
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case 0x08 -> result = in.constant(RESULTS);
        case 0x10 -> target = in.constant(TARGETS);
        case 0x1a -> key = in.bytes();
        case 0x20 -> operand = new Compare.Operand.Numeric(Compare.Target.VERSION, in.varint());
        case 0x28 -> operand = new Compare.Operand.Numeric(Compare.Target.CREATE, in.varint());
        case 0x30 -> operand = new Compare.Operand.Numeric(Compare.Target.MOD, in.varint());
        case 0x3a -> operand = new Compare.Operand.Value(in.bytes());
        case 0x40 -> operand = new Compare.Operand.Numeric(Compare.Target.LEASE, in.varint());
        case 0x202 -> rangeEnd = in.bytes(); // Field 64.
        default -> in.skip(tag);
      }
    }
    in.leave(outer);
    return new Compare(result, target, new KeyRange(key, rangeEnd), operand);
  }

  private static Operation operation(WireCursor in, ElementLimit limit) {
    int member = 0;
    @Nullable Fields fields = null;
    int outer = in.enter();
    while (in.hasMore()) {
      int tag = in.tag();
      if (tag != 0x0a && tag != 0x12 && tag != 0x1a && tag != 0x22) {
        in.skip(tag);
        continue;
      }
      if (fields == null || tag != member) {
        member = tag;
        fields =
            switch (tag) {
              case 0x0a -> new RangeFields();
              case 0x12 -> new PutFields();
              case 0x1a -> new DeleteFields();
              default -> new TxnFields(limit);
            };
      }
      int operation = in.enter();
      fields.merge(in);
      in.leave(operation);
    }
    in.leave(outer);
    return fields == null ? new Operation.Missing() : fields.request();
  }
}
