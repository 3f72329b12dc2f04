// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maps request paths to the gRPC methods that serve them. */
@ThreadSafe
public final class MethodTable {
  private final Map<String, ServerMethodDefinition<Bytes, Reply>> methods = new HashMap<>();
  private final Set<String> services = new HashSet<>();

  /**
   * Creates a table of the methods in {@code served}. If two methods have the same name, the later
   * one wins.
   */
  public MethodTable(List<ServerServiceDefinition> served) {
    for (ServerServiceDefinition service : served) {
      services.add(service.getServiceDescriptor().getName());
      for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
        @SuppressWarnings("unchecked") // All methods come from ServiceBuilder.
        var typed = (ServerMethodDefinition<Bytes, Reply>) method;
        methods.put("/" + method.getMethodDescriptor().getFullMethodName(), typed);
      }
    }
  }

  /**
   * Returns the method for a path such as {@code /etcdserverpb.KV/Put}, or null if there is none.
   */
  public @Nullable ServerMethodDefinition<Bytes, Reply> find(String path) {
    return methods.get(path);
  }

  /**
   * The status for a {@code path} that names an unknown method. The message is the same as etcd's.
   */
  public Status refusalOf(String path) {
    int slash = path.lastIndexOf('/');
    if (slash <= 0 || !path.startsWith("/")) {
      return StatusMapping.malformedMethodName(path);
    }
    String service = path.substring(1, slash);
    return services.contains(service)
        ? StatusMapping.unknownMethod(service, path.substring(slash + 1))
        : StatusMapping.unknownService(service);
  }
}
