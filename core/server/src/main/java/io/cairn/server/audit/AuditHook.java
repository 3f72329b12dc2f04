// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import io.cairn.internal.ConsoleSessions;
import io.cairn.server.audit.Recorder.What;
import io.cairn.server.requests.StoreCall;
import io.cairn.server.requests.StoreHook;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.route.RouteResponse;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the audit log records: every administrator-only call, every login, every call of a
 * route, and the reads and writes of audited keys.
 */
@ThreadSafe
public record AuditHook(AuditOptions options, Recorder recorder) implements StoreHook {
  private static final String USER = "target_user";
  private static final String ROLE = "target_role";

  /** Creates a hook that identifies callers in the same way as the store does. */
  public AuditHook(
      AuditOptions options,
      AuditLog log,
      AccessPlugin.Parts access,
      TimeSource time,
      Function<StoreException, String> errorText) {
    this(options, new Recorder(log, access.control(), access.authenticator(), time, errorText));
  }

  @Override
  public <R> CompletionStage<R> around(
      Caller caller, StoreCall call, Supplier<CompletionStage<R>> next) {
    return switch (call) {
      case StoreCall.Keys(TxnRequest txn) when options.namesKeys() ->
          recorder.call(caller, result -> gather(txn, result, new ArrayList<>()), next);
      case StoreCall.Route(String name) ->
          recorder.call(caller, result -> List.of(route(name, result)), next);
      case StoreCall.Auth(AuthRequest.Authenticate login)
          when !login.equals(ConsoleSessions.LOGOUT) ->
          recorder.login(caller, login.name(), What.of("Authenticate", USER, login.name()), next);
      // A request that passes this check is recorded after the transport has read it.
      case StoreCall.Plain.LARGE_REQUEST ->
          next.get()
              .whenComplete((_, failure) -> {
                if (failure != null) {
                  recorder.record(caller, What.of("LargeRequest"), failure);
                }
              });
      default -> {
        What what = describe(call);
        yield what == null ? next.get() : recorder.call(caller, what, next);
      }
    };
  }

  @Override
  public WatchStream watch(Caller caller, WatchStream stream, Runnable wake) {
    return options.reads().isEmpty() ? stream : new AuditedWatch(stream, caller, options, recorder);
  }

  /** Describes a call whose record does not depend on its result; null if it gets no record. */
  private @Nullable What describe(StoreCall call) {
    return switch (call) {
      case StoreCall.Keys(Operation operation) -> describe(operation);
      case StoreCall.StreamedRead(RangeRequest request) -> read("RangeStream", request.range());
      // Counts alone reveal no keys, and the console asks for them repeatedly.
      case StoreCall.Usage usage -> usage.namesKeys() ? read("Usage", usage.range()) : null;
      case StoreCall.Compact(long revision) -> What.of("Compact", "revision", "" + revision);
      case StoreCall.Auth(AuthRequest request) -> describe(request);
      case StoreCall.Administration(String method, List<String> arguments) ->
          What.of(method, arguments.toArray(String[]::new));
      case StoreCall.StreamedPart _,
          StoreCall.LeaseGrant _,
          StoreCall.LeaseRevoke _,
          StoreCall.Route _,
          StoreCall.Plain _ ->
          null;
    };
  }

  private @Nullable What describe(Operation operation) {
    return switch (operation) {
      case RangeRequest range -> read("Range", range.range());
      case PutRequest put -> write("Put", KeyRange.single(put.key()), put.prevKv());
      case DeleteRequest delete -> write("DeleteRange", delete.range(), delete.prevKv());
      case TxnRequest _, Operation.Missing _ -> null;
    };
  }

  private static @Nullable What describe(AuthRequest request) {
    return switch (request) {
      // Every client may ask whether authentication is enabled.
      case AuthRequest.Status _ -> null;
      case AuthRequest.Enable _ -> What.of("AuthEnable");
      case AuthRequest.Disable _ -> What.of("AuthDisable");
      case AuthRequest.Authenticate _ -> What.of("LogOut");
      case AuthRequest.UserAdd add -> What.of("UserAdd", USER, add.name());
      case AuthRequest.UserGet(String name) -> What.of("UserGet", USER, name);
      case AuthRequest.UserList _ -> What.of("UserList");
      case AuthRequest.UserDelete(String name) -> What.of("UserDelete", USER, name);
      case AuthRequest.UserChangePassword change ->
          What.of("UserChangePassword", USER, change.name());
      case AuthRequest.UserGrantRole(String user, String role) ->
          What.of("UserGrantRole", USER, user, ROLE, role);
      case AuthRequest.UserRevokeRole(String user, String role) ->
          What.of("UserRevokeRole", USER, user, ROLE, role);
      case AuthRequest.RoleAdd(String name) -> What.of("RoleAdd", ROLE, name);
      case AuthRequest.RoleGet(String name) -> What.of("RoleGet", ROLE, name);
      case AuthRequest.RoleList _ -> What.of("RoleList");
      case AuthRequest.RoleDelete(String name) -> What.of("RoleDelete", ROLE, name);
      case AuthRequest.RoleGrantPermission(String role, @Nullable Permission permission) -> {
        if (permission == null) {
          yield What.of("RoleGrantPermission", ROLE, role);
        }
        String kind = permission.kind().name().toLowerCase(Locale.ROOT);
        yield What.of("RoleGrantPermission", permission.range(), ROLE, role, "permission", kind);
      }
      case AuthRequest.RoleRevokePermission(String role, KeyRange range) ->
          What.of("RoleRevokePermission", range, ROLE, role);
    };
  }

  private static What route(String name, @Nullable Object result) {
    return result instanceof RouteResponse response
        ? What.of(What.ROUTE, "route", name, "status", "" + response.status())
        : What.of(What.ROUTE, "route", name);
  }

  private @Nullable What read(String method, KeyRange range) {
    return AuditOptions.concerns(options.reads(), range) ? What.of(method, range) : null;
  }

  /** A write that returns the previous values also counts as a read. */
  private @Nullable What write(String method, KeyRange range, boolean returnsPrevious) {
    if (AuditOptions.concerns(options.writes(), range)) {
      return What.of(method, range);
    }
    return returnsPrevious ? read(method, range) : null;
  }

  /**
   * Adds each audited range of the branch that was executed to {@code records}, and returns them. A
   * refused transaction has no result, and both of its branches are added.
   */
  private List<What> gather(TxnRequest txn, @Nullable Object result, List<What> records) {
    for (Compare compare : txn.compares()) {
      addPart(read("Compare", compare.range()), records);
    }
    if (result instanceof TxnResult executed) {
      gather(executed.succeeded() ? txn.success() : txn.failure(), executed, records);
    } else {
      gather(txn.success(), null, records);
      gather(txn.failure(), null, records);
    }
    return records;
  }

  private void gather(List<Operation> branch, @Nullable TxnResult result, List<What> records) {
    for (int i = 0; i < branch.size(); i++) {
      if (branch.get(i) instanceof TxnRequest inner) {
        gather(inner, result == null ? null : result.results().get(i), records);
      } else {
        addPart(describe(branch.get(i)), records);
      }
    }
  }

  private static void addPart(@Nullable What part, List<What> records) {
    if (part != null) {
      records.add(new What("Txn/" + part.call(), part.details(), part.keys()));
    }
  }
}
