// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.store.Bytes;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Comparator;
import jnr.ffi.Pointer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.BufferProxy;
import org.lmdbjava.DbiFlagSet;

/**
 * Passes keys and values between lmdbjava and the backend as memory segments.
 *
 * <p>lmdbjava's built-in proxies are unsuitable. Some need access to JDK internals. The others
 * allocate native memory for every key, and copy every value that a cursor visits. A segment that
 * this proxy returns points into LMDB's map, and is valid only while its transaction is open.
 */
final class SegmentProxy extends BufferProxy<MemorySegment> {
  static final SegmentProxy INSTANCE = new SegmentProxy();

  private static final int KEY_BYTES_MAX = 511;
  private static final String NO_PREFIX_SCANS =
      "the backend moves its own cursors, without lmdbjava's prefix scans";

  @SuppressWarnings("restricted") // LMDB returns plain addresses.
  private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  /**
   * The native buffer for passing a key to LMDB. One buffer per thread is enough, because LMDB does
   * not read the key after the call returns.
   */
  private static final ThreadLocal<MemorySegment> KEY =
      ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(KEY_BYTES_MAX));

  private SegmentProxy() {}

  /** Wraps {@code bytes} in a memory segment without copying. */
  static MemorySegment of(Bytes bytes) {
    return MemorySegment.ofArray(bytes.array()).asSlice(bytes.offset(), bytes.length());
  }

  /** Compares keys as unsigned bytes. A prefix sorts first: "a" comes before "ab". */
  static int compare(MemorySegment one, MemorySegment other) {
    long at = one.mismatch(other);
    if (at < 0 || at == one.byteSize() || at == other.byteSize()) {
      return Long.compare(one.byteSize(), other.byteSize());
    }
    return Byte.compareUnsigned(
        one.get(ValueLayout.JAVA_BYTE, at), other.get(ValueLayout.JAVA_BYTE, at));
  }

  /**
   * Passes a key to LMDB. Values do not use this method, because they are copied directly into
   * space that LMDB has reserved.
   */
  @Override
  protected @Nullable Pointer in(MemorySegment key, Pointer struct) {
    InvariantViolation.check(
        key.byteSize() > 0 && key.byteSize() <= KEY_BYTES_MAX,
        "the key length is within LMDB's limits");
    struct.putLong(STRUCT_FIELD_OFFSET_SIZE, key.byteSize());
    struct.putLong(STRUCT_FIELD_OFFSET_DATA, KEY.get().copyFrom(key).address());
    return null;
  }

  /** Tells LMDB how much space to reserve for a value. */
  @Override
  protected @Nullable Pointer in(MemorySegment unused, int size, Pointer struct) {
    struct.putLong(STRUCT_FIELD_OFFSET_SIZE, size);
    return null;
  }

  @Override
  protected MemorySegment out(MemorySegment unused, Pointer struct) {
    return MEMORY.asSlice(
        struct.getLong(STRUCT_FIELD_OFFSET_DATA), struct.getLong(STRUCT_FIELD_OFFSET_SIZE));
  }

  @Override
  protected MemorySegment allocate() {
    return MemorySegment.NULL;
  }

  /** Does nothing, because this proxy's segments do not own their memory. */
  @Override
  protected void deallocate(MemorySegment segment) {}

  @Override
  protected byte[] getBytes(MemorySegment segment) {
    return segment.toArray(ValueLayout.JAVA_BYTE);
  }

  /** No table has a flag that changes LMDB's order. */
  @Override
  public Comparator<MemorySegment> getComparator(DbiFlagSet flags) {
    return SegmentProxy::compare;
  }

  @Override
  protected boolean containsPrefix(MemorySegment key, MemorySegment prefix) {
    throw new UnsupportedOperationException(NO_PREFIX_SCANS);
  }

  @Override
  protected MemorySegment prefixSuccessor(MemorySegment prefix) {
    throw new UnsupportedOperationException(NO_PREFIX_SCANS);
  }
}
