// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.wrong;

import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.AuthenticateRequest;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Faults of a server with authentication enabled. */
final class PermissionFaults {
  private PermissionFaults() {}

  static Fault unknownUsersRevealed() {
    return new Fault() {
      @Override
      public Message answer(Message request, Right right) {
        if (request instanceof AuthenticateRequest login && login.getName().endsWith("-absent")) {
          throw Status.FAILED_PRECONDITION
              .withDescription("etcdserver: user name not found")
              .asRuntimeException();
        }
        return right.ask(request);
      }
    };
  }

  static Fault anonymousIsRoot() {
    return asRoot((method, token) -> token.isEmpty() && method.contains(".KV/"));
  }

  static Fault anyTokenIsRoot() {
    return asRoot((_, token) -> !token.isEmpty());
  }

  /** Permissions are not checked for the method of this name. */
  static Fault unchecked(String name) {
    return asRoot((method, _) -> method.endsWith("/" + name));
  }

  /** Executes some calls with the first token of the run, which is the kit's own. */
  private static Fault asRoot(BiPredicate<String, String> methodAndToken) {
    AtomicReference<@Nullable String> root = new AtomicReference<>();
    return new Fault() {
      @Override
      public @Nullable String token(String method, @Nullable String presented) {
        root.compareAndSet(null, presented);
        return methodAndToken.test(method, presented == null ? "" : presented)
            ? root.get()
            : presented;
      }
    };
  }
}
