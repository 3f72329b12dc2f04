// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import org.jspecify.annotations.Nullable;

/** An operation of a transaction. Immutable. */
public sealed class Op {
  private final Keys keys;
  private final Operation operation;

  /** The only namespace in which this may be committed, if there is one. */
  private final @Nullable Namespace home;

  private Op(Keys keys, Operation operation) {
    this(keys, operation, null);
  }

  private Op(Keys keys, Operation operation, @Nullable Namespace home) {
    this.keys = keys;
    this.operation = operation;
    this.home = home;
  }

  /** Sets a key. */
  public static Put put(String key, String value) {
    return new Put(Keys.key(key), Utf8.encode(value), 0);
  }

  /** Sets a key to a binary value. */
  public static Put put(String key, byte[] value) {
    return new Put(Keys.key(key), Bytes.of(value.clone()), 0);
  }

  /** Sets a binary key. */
  public static Put put(byte[] key, byte[] value) {
    return new Put(Keys.key(key), Bytes.of(value.clone()), 0);
  }

  /** Reads a key; see {@link Transaction.Result#get(String)}. */
  public static Op get(String key) {
    return get(Keys.key(key));
  }

  /** Reads {@code keys} without pagination; see {@link Transaction.Result#entries}. */
  public static Op get(Keys keys) {
    return new Op(keys, RangeRequest.of(keys.range()));
  }

  /** Deletes a key. */
  public static Op delete(String key) {
    return delete(Keys.key(key));
  }

  /** Deletes {@code keys}. */
  public static Op delete(Keys keys) {
    return new Op(keys, new DeleteRequest(keys.range(), false));
  }

  final Keys keys() {
    return keys;
  }

  final Operation operation() {
    return operation;
  }

  final Op boundTo(Namespace namespace) {
    return new Op(keys, operation, namespace);
  }

  final Operation operationIn(Namespace namespace) {
    if (home != null && !home.equals(namespace)) {
      throw new IllegalArgumentException(
          "the operation on " + keys + " belongs to another namespace; commit it through that one");
    }
    return operation;
  }

  /** An operation that sets a key. */
  public static final class Put extends Op {
    Put(Keys key, Bytes value, long lease) {
      super(key, new PutRequest(key.range().key(), value, lease, false, false, false));
    }

    /** Returns a put whose key is deleted when {@code lease} expires or is revoked. */
    public Put attachedTo(Lease lease) {
      return attachedTo(lease.id());
    }

    Put attachedTo(long lease) {
      return new Put(keys(), request().value(), lease);
    }

    PutRequest request() {
      return (PutRequest) operation();
    }
  }
}
