// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.monitoring;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.sun.management.UnixOperatingSystemMXBean;
import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.GetEndpoint;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.gateway.ApiDescription;
import io.cairn.apihttp.gateway.Gateway;
import io.cairn.internal.ApiVersion;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.StoreService;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The endpoints that describe the server. */
public final class InformationEndpoints {
  private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

  private final StoreService store;
  private final PluginRegistry plugins;
  private final boolean gateway;

  /** Creates the endpoints. {@code gateway} says whether the JSON gateway is enabled. */
  public InformationEndpoints(StoreService store, PluginRegistry plugins, boolean gateway) {
    this.plugins = plugins;
    this.store = store;
    this.gateway = gateway;
  }

  public @Nullable Endpoint endpoint(String path) {
    return switch (path) {
      case "/version" -> new GetEndpoint(this::allVersions);
      case "/debug/vars" -> new GetEndpoint(this::variables);
      case "/openapi.json" -> new GetEndpoint(this::description);
      default -> null;
    };
  }

  private void description(HttpResponder response) {
    response.send(
        HttpResponseStatus.OK,
        HttpResponder.JSON,
        ApiDescription.json(gateway ? Gateway.routes() : Map.of()));
  }

  /** Sends etcd's versions of server, cluster and storage. */
  static void version(HttpResponder response) {
    response.send(HttpResponseStatus.OK, HttpResponder.JSON, JSON.toJson(apiVersions()));
  }

  /** Adds Cairn's own versions. All are strings, because clients may read the object as a map. */
  private void allVersions(HttpResponder response) {
    Map<String, String> versions = apiVersions();
    versions.put("release", plugins.release());
    versions.put("distribution", plugins.distribution());
    plugins
        .running()
        .forEach(each -> versions.put("plugin:" + each.descriptor().name(), each.version()));
    response.send(HttpResponseStatus.OK, HttpResponder.JSON, JSON.toJson(versions));
  }

  private static Map<String, String> apiVersions() {
    Map<String, String> versions = new LinkedHashMap<>();
    versions.put("etcdserver", ApiVersion.SERVER);
    versions.put("etcdcluster", ApiVersion.CLUSTER);
    versions.put("storage", ApiVersion.STORAGE);
    return versions;
  }

  /**
   * Sends the variables that etcd publishes at {@code /debug/vars}, and the memory usage of this
   * process.
   */
  private void variables(HttpResponder response) {
    response.when(
        store.maintenance().status(Caller.LOCAL),
        status ->
            response.send(
                HttpResponseStatus.OK,
                HttpResponder.JSON + "; charset=utf-8",
                JSON.toJson(variables(status))));
  }

  private static Map<String, Object> variables(MaintenanceService.Status status) {
    Runtime runtime = Runtime.getRuntime();
    Map<String, Object> memory = new LinkedHashMap<>();
    memory.put("HeapSys", runtime.totalMemory());
    memory.put("HeapInuse", runtime.totalMemory() - runtime.freeMemory());
    memory.put("HeapMax", runtime.maxMemory());
    boolean leads = status.leader() == status.header().memberId();
    Map<String, Object> raft = new LinkedHashMap<>();
    raft.put("id", Long.toHexString(status.header().memberId()));
    raft.put("term", status.header().term());
    raft.put("commit", status.raftIndex());
    raft.put("applied", status.raftAppliedIndex());
    raft.put("lead", Long.toHexString(status.leader()));
    raft.put("raftState", leads ? "StateLeader" : "StateFollower");
    Map<String, Object> variables = new LinkedHashMap<>();
    variables.put("cmdline", List.of("cairn"));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      variables.put("file_descriptor_limit", system.getMaxFileDescriptorCount());
    }
    variables.put("memstats", memory);
    variables.put("raft.status", raft);
    return variables;
  }
}
