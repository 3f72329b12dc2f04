// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.model;

import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthRequest.Permission.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Decides permissions key by key. */
final class AccessModel {
  /**
   * Sample keys, with one between any two range boundaries that the tests use. A range is permitted
   * if all sample keys in it are permitted.
   */
  private static final List<Bytes> KEYS = keys();

  /**
   * An empty transaction. A read with an outdated credential is refused even if it touches no
   * forbidden key.
   */
  private static final TxnRequest NOTHING = new TxnRequest(List.of(), List.of(), List.of());

  final Map<String, Set<String>> users = new TreeMap<>();
  final Map<String, Map<KeyRange, Kind>> roles = new TreeMap<>();
  long revision = 1;

  private static List<Bytes> keys() {
    List<String> names = new ArrayList<>(List.of("\0"));
    for (char first = 'a'; first <= 'f'; first++) {
      names.add("" + first);
      for (char second = 'a'; second <= 'f'; second++) {
        names.add("" + first + second);
      }
    }
    List<Bytes> keys = new ArrayList<>();
    for (String name : names) {
      keys.add(Bytes.utf8(name));
      keys.add(Bytes.utf8(name + "\0"));
    }
    return keys;
  }

  /** Returns the roles of a user, creating the user if necessary. */
  Set<String> rolesOf(String user) {
    return users.computeIfAbsent(user, _ -> new TreeSet<>());
  }

  /** The permissions of a role, by range. */
  Map<KeyRange, Kind> permissionsOf(String role) {
    return roles.computeIfAbsent(
        role, _ -> new TreeMap<>(Comparator.comparing(KeyRange::key).thenComparing(KeyRange::end)));
  }

  /**
   * The reason why a request is refused, or null.
   *
   * @param keysOf returns the keys of a given lease
   */
  @Nullable Reason rejectionFor(
      String user, long credential, Operation operation, LongFunction<List<Bytes>> keysOf) {
    List<Permission> needs = new ArrayList<>();
    needs(operation, keysOf, needs);
    if (operation.equals(NOTHING) && !user.isEmpty() && credential < revision) {
      return new Reason.AuthRevisionOld();
    }
    return rejectionFor(user, credential, needs);
  }

  /**
   * Returns the reason for refusing access to the keys of a lease, or null. Administrators have
   * access even with an outdated credential.
   */
  @Nullable Reason rejectionFor(String user, long credential, Kind kind, List<Bytes> keys) {
    if (users.getOrDefault(user, Set.of()).contains("root")) {
      return null;
    }
    return rejectionFor(
        user,
        credential,
        keys.stream().map(key -> new Permission(kind, KeyRange.single(key))).toList());
  }

  private @Nullable Reason rejectionFor(String user, long credential, List<Permission> needs) {
    if (needs.isEmpty()) {
      return null;
    }
    if (user.isEmpty()) {
      return new Reason.UserEmpty();
    }
    if (credential < revision) {
      return new Reason.AuthRevisionOld();
    }
    Set<String> held = users.get(user);
    if (held == null) {
      return new Reason.PermissionDenied();
    }
    return held.contains("root") || needs.stream().allMatch(need -> has(held, need))
        ? null
        : new Reason.PermissionDenied();
  }

  private boolean has(Set<String> held, Permission need) {
    KeyRange wanted = need.range();
    // Even an empty range requires permission for its start key.
    Collection<Bytes> keys = new TreeSet<>(List.of(wanted.key()));
    KEYS.stream().filter(wanted::contains).forEach(keys::add);
    return keys.stream().allMatch(key -> has(held, need.kind(), key));
  }

  private boolean has(Set<String> held, Kind kind, Bytes key) {
    for (String role : held) {
      for (Map.Entry<KeyRange, Kind> granted : roles.getOrDefault(role, Map.of()).entrySet()) {
        boolean isOfKind = granted.getValue() == kind || granted.getValue() == Kind.READWRITE;
        if (isOfKind && granted.getKey().contains(key)) {
          return true;
        }
      }
    }
    return false;
  }

  private static void needs(
      Operation operation, LongFunction<List<Bytes>> keysOf, List<Permission> needs) {
    switch (operation) {
      case RangeRequest range -> needs.add(new Permission(Kind.READ, range.range()));
      case PutRequest put -> {
        KeyRange key = KeyRange.single(put.key());
        needs.add(new Permission(Kind.WRITE, key));
        if (put.prevKv()) {
          needs.add(new Permission(Kind.READ, key));
        }
        for (Bytes attached : keysOf.apply(put.lease())) {
          needs.add(new Permission(Kind.WRITE, KeyRange.single(attached)));
        }
      }
      case DeleteRequest delete -> {
        needs.add(new Permission(Kind.WRITE, delete.range()));
        if (delete.prevKv()) {
          needs.add(new Permission(Kind.READ, delete.range()));
        }
      }
      case TxnRequest txn -> {
        for (Compare compare : txn.compares()) {
          needs.add(new Permission(Kind.READ, compare.range()));
        }
        txn.success().forEach(inner -> needs(inner, keysOf, needs));
        txn.failure().forEach(inner -> needs(inner, keysOf, needs));
      }
      case Operation.Missing _ -> throw new IllegalArgumentException("refused before");
    }
  }
}
