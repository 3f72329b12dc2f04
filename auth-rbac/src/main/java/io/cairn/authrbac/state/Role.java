// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable role, held in its stored form.
 *
 * <p>A role is stored as a single row, so each change has to produce a whole new row. The affected
 * permission is found by binary search. The rest of the row is copied without being encoded again.
 */
@ThreadSafe
final class Role {
  /** The fixed memory overhead of a role, including its map node. */
  private static final int ROLE_BYTES = 208;

  /**
   * The memory overhead per permission: one entry in {@link #offsets} and one interval in {@link
   * KeyRanges}.
   */
  private static final int PERMISSION_BYTES = 112;

  private record Ranges(KeyRanges readable, KeyRanges writable) {}

  private final String name;
  private final byte[] row;

  /**
   * The offsets at which the permissions start in the row, in key order. An extra final element
   * holds the row's length.
   */
  private final int[] offsets;

  // The permitted ranges, computed at the first permission check. A race is harmless, because all
  // threads compute the same value.
  private volatile @Nullable Ranges ranges;

  private Role(String name, byte[] row, int[] offsets) {
    this.name = name;
    this.row = row;
    this.offsets = offsets;
  }

  static Role of(RoleRecord stored) {
    byte[] row = stored.encode().toByteArray();
    List<Permission> permissions = stored.permissions();
    int[] offsets = new int[permissions.size() + 1];
    offsets[permissions.size()] = row.length;
    for (int i = permissions.size() - 1; i >= 0; i--) {
      offsets[i] = offsets[i + 1] - RoleRecord.encodePermission(permissions.get(i)).length();
    }
    return new Role(stored.name(), row, offsets);
  }

  String name() {
    return name;
  }

  Bytes row() {
    return Bytes.of(row);
  }

  RoleRecord stored() {
    return RoleRecord.decode(row());
  }

  Mutation put() {
    return new Mutation.Put(AccessTable.TABLE, AccessTable.roleKey(name), row());
  }

  /** The memory that is charged for this role. */
  long bytes() {
    return ROLE_BYTES + (long) PERMISSION_BYTES * count() + 2L * row.length;
  }

  static long bytesOfRole(String name) {
    return of(new RoleRecord(name, List.of())).bytes();
  }

  static long bytesOfPermission(Permission permission) {
    return PERMISSION_BYTES + 2L * RoleRecord.encodePermission(permission).length();
  }

  /** Whether the role has a permission for exactly this range. */
  boolean has(KeyRange range) {
    return isAt(positionOf(range), range);
  }

  /**
   * Returns this role with {@code permission} added. The new permission replaces the first existing
   * permission for the same range. Further ones stay, because every release must compute the same
   * row.
   */
  Role with(Permission permission) {
    int at = positionOf(permission.range());
    return splice(at, isAt(at, permission.range()), RoleRecord.encodePermission(permission));
  }

  /**
   * Returns a copy of this role without any permission for {@code range}. A role that was created
   * by etcd may have several permissions for the same range.
   */
  Role without(KeyRange range) {
    Role rest = this;
    while (rest.has(range)) {
      rest = rest.splice(rest.positionOf(range), true, Bytes.EMPTY);
    }
    return rest;
  }

  /**
   * The keys that the role may write if {@code writes} is true, or else the keys that it may read.
   */
  KeyRanges permitted(boolean writes) {
    Ranges known = ranges;
    if (known == null) {
      List<Permission> all = IntStream.range(0, count()).mapToObj(this::permission).toList();
      KeyRanges readable = unionWithout(Permission.Kind.WRITE, all);
      known =
          new Ranges(
              readable,
              all.stream().allMatch(one -> one.kind() == Permission.Kind.READWRITE)
                  ? readable
                  : unionWithout(Permission.Kind.READ, all));
      ranges = known;
    }
    return writes ? known.writable : known.readable;
  }

  private static KeyRanges unionWithout(Permission.Kind kind, List<Permission> all) {
    return KeyRanges.union(
        all.stream().filter(one -> one.kind() != kind).map(Permission::range).toList());
  }

  private int count() {
    return offsets.length - 1;
  }

  private Permission permission(int index) {
    return RoleRecord.decodePermission(row().slice(offsets[index], offsets[index + 1]));
  }

  private boolean isAt(int index, KeyRange range) {
    return index < count() && permission(index).range().equals(range);
  }

  /**
   * Returns the index of the first permission for {@code range}. If there is none, returns the
   * index of the first permission with a greater key.
   */
  private int positionOf(KeyRange range) {
    int low = 0;
    int high = count();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (permission(middle).range().key().compareTo(range.key()) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    // Permissions with the same key are in the order in which they were granted.
    for (; low < count(); low++) {
      KeyRange held = permission(low).range();
      if (held.equals(range) || !held.key().equals(range.key())) {
        break;
      }
    }
    return low;
  }

  /**
   * Removes the permission at {@code index} if {@code removes} is set. Then inserts {@code
   * inserted}, which may be empty, at that index.
   */
  private Role splice(int index, boolean removes, Bytes inserted) {
    int next = removes ? index + 1 : index;
    int shift = offsets[index] + inserted.length() - offsets[next];
    byte[] bytes = Arrays.copyOf(row, row.length + shift);
    inserted.copyTo(bytes, offsets[index]);
    System.arraycopy(row, offsets[next], bytes, offsets[next] + shift, row.length - offsets[next]);
    int target = inserted.isEmpty() ? index : index + 1;
    int[] moved = Arrays.copyOf(offsets, offsets.length + target - next);
    for (int i = next; i < offsets.length; i++) {
      moved[target++] = offsets[i] + shift;
    }
    return new Role(name, bytes, moved);
  }
}
