// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.monitoring;

import static io.cairn.spi.environment.EventLog.field;

import com.google.gson.JsonObject;
import io.cairn.apigrpc.GatewayServices;
import io.cairn.apigrpc.Startup;
import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.GetEndpoint;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.json.ResponseJson;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Health checks as etcd serves them: {@code /health}, {@code /livez} and {@code /readyz}. A probe
 * consists of several checks, and each check also has its own path.
 *
 * <p>A check sends the store an ordinary request, without credentials. A check that passes returns
 * null. A check that fails returns the reason to report in the response.
 *
 * <p>A member that is starting is alive but not ready. It may be recovering or waiting for a
 * majority, and restarting it would not help in either case. Every start fails some probes, so
 * these failures are not logged.
 */
public final class HealthEndpoints {
  private static final HttpHeaders NO_SNIFFING =
      new DefaultHttpHeaders().set("X-Content-Type-Options", "nosniff");

  private static final String STARTING = "the member is starting";
  private static final String LINEARIZABLE_READ = "linearizable_read";
  private static final String NOT_SERVING = "the member cannot serve; its log says why";
  private static final String NO_LEADER = "RAFT NO LEADER";

  /**
   * A probe waits this long for a member that cannot serve, as in etcd. A balancer may close all
   * connections after a failed probe, so its own timeout decides how soon that happens.
   */
  private static final long WAIT_NANOS = 7_000_000_000L;

  private final Startup startup;
  private final PluginRegistry plugins;
  private final HealthMetrics metrics;
  private final EventLog log;
  private final Map<String, Check> live = new LinkedHashMap<>();
  private final Map<String, Check> ready = new LinkedHashMap<>();

  /** The last failure of each path that fails. Probes repeat, so only a change is logged. */
  private final Map<String, String> failures = new ConcurrentHashMap<>();

  /** A health check. Its result is null on success, and otherwise the reason for the failure. */
  private interface Check {
    CompletionStage<@Nullable String> run(StoreService store);
  }

  public HealthEndpoints(
      Startup startup, PluginRegistry plugins, HealthMetrics metrics, EventLog log) {
    this.metrics = metrics;
    this.startup = startup;
    this.plugins = plugins;
    this.log = log;
    live.put("serializable_read", store -> read(store, true));
    ready.put("data_corruption", HealthEndpoints::corruption);
    ready.put("serializable_read", store -> read(store, true));
    ready.put(LINEARIZABLE_READ, store -> read(store, false));
    ready.put("non_learner", HealthEndpoints::learner);
  }

  public @Nullable Endpoint endpoint(QueryStringDecoder uri) {
    String path = uri.rawPath();
    Map<String, List<String>> parameters = uri.parameters();
    List<String> excluded = parameters.getOrDefault("exclude", List.of());
    if (path.equals("/health")) {
      boolean serializable = parameters.getOrDefault("serializable", List.of()).contains("true");
      return new GetEndpoint(response -> health(excluded, serializable, response));
    }
    boolean verbose = parameters.containsKey("verbose");
    return path.startsWith("/readyz")
        ? probe("/readyz", path, readiness(), excluded, verbose)
        : probe("/livez", path, live, excluded, verbose);
  }

  /**
   * Returns the readiness checks: first the store's, then the plugins'. A plugin's warning does not
   * count as a failure.
   */
  private Map<String, Check> readiness() {
    Map<String, Check> checks = new LinkedHashMap<>(ready);
    // The first of these checks asks all plugins again, after the read.
    Map<String, List<HealthCheck.Problem>> latest = new LinkedHashMap<>();
    for (String name : plugins.health().keySet()) {
      checks.putIfAbsent(
          name,
          _ -> {
            if (latest.isEmpty()) {
              latest.putAll(plugins.health());
            }
            return failureAmong(latest.getOrDefault(name, List.of()));
          });
    }
    return checks;
  }

  private static CompletionStage<@Nullable String> failureAmong(
      List<HealthCheck.Problem> problems) {
    String text =
        problems.stream()
            .filter(problem -> problem.severity() == HealthCheck.Severity.FAILURE)
            .map(problem -> problem.what() + " " + problem.remedy())
            .collect(Collectors.joining(" "))
            .replace('\n', ' ');
    return done(text.isEmpty() ? null : text);
  }

  private @Nullable Endpoint probe(
      String root, String path, Map<String, Check> checks, List<String> excluded, boolean verbose) {
    if (path.equals(root)) {
      Map<String, Check> chosen = new LinkedHashMap<>(checks);
      excluded.forEach(chosen::remove);
      return new GetEndpoint(response -> run(path, chosen, verbose, response));
    }
    Check one = path.startsWith(root + "/") ? checks.get(path.substring(root.length() + 1)) : null;
    if (one == null) {
      return null;
    }
    Map<String, Check> alone = Map.of(path.substring(root.length() + 1), one);
    return new GetEndpoint(response -> run(path, alone, verbose, response));
  }

  private void run(
      String path, Map<String, Check> checks, boolean verbose, HttpResponder response) {
    Map<String, CompletableFuture<@Nullable String>> running = new LinkedHashMap<>();
    GatewayServices services = startup.services();
    var results = new CompletableFuture<Map<String, CompletableFuture<@Nullable String>>>();
    response.when(results, each -> report(path, each, verbose, services == null, response));
    if (services != null && checks.containsKey(LINEARIZABLE_READ)) {
      // The other checks may hang on the disk.
      completeIfSick(
          results,
          Map.of(LINEARIZABLE_READ, done(NOT_SERVING).toCompletableFuture()),
          services.store(),
          response);
    }

    String whileStarting = path.startsWith("/livez") ? null : STARTING;
    checks.forEach((name, check) -> {
      // The read may wait for the end of an outage, which would outdate the later checks.
      CompletableFuture<?> read = running.get(LINEARIZABLE_READ);
      CompletableFuture<?> turn = read == null ? CompletableFuture.allOf() : read;
      running.put(
          name,
          turn.thenComposeAsync(
              _ -> services == null ? done(whileStarting) : check.run(services.store()),
              response::execute));
    });
    response.when(
        CompletableFuture.allOf(running.values().toArray(CompletableFuture[]::new)),
        _ -> results.complete(running));
  }

  private static <T extends @Nullable Object> void completeIfSick(
      CompletableFuture<T> probe, T verdict, StoreService store, HttpResponder response) {
    Future<?> next =
        response.schedule(
            () -> {
              if (store.isServing()) {
                completeIfSick(probe, verdict, store, response);
              } else {
                probe.complete(verdict);
              }
            },
            WAIT_NANOS);
    var _ = probe.whenComplete((_, _) -> next.cancel(false));
  }

  private void report(
      String path,
      Map<String, CompletableFuture<@Nullable String>> results,
      boolean verbose,
      boolean isStarting,
      HttpResponder response) {
    StringBuilder lines = new StringBuilder();
    boolean healthy = true;
    for (Map.Entry<String, CompletableFuture<@Nullable String>> result : results.entrySet()) {
      String failure = result.getValue().join();
      healthy &= failure == null;
      metrics.checked(path, result.getKey(), failure == null);
      lines
          .append(failure == null ? "[+]" : "[-]")
          .append(result.getKey())
          .append(failure == null ? " ok\n" : " failed: " + failure + "\n");
    }
    if (healthy) {
      failures.remove(path);
      response.send(
          HttpResponseStatus.OK,
          HttpResponder.TEXT,
          verbose ? lines + "ok\n" : "ok\n",
          NO_SNIFFING);
    } else {
      if (!isStarting && isNewFailure(path, lines.toString())) {
        log.error(
            "Health check error",
            field("path", path),
            field("reason", lines.toString().strip()),
            field("status-code", "503"));
      }
      response.sendError(
          HttpResponseStatus.SERVICE_UNAVAILABLE, lines.toString(), EmptyHttpHeaders.INSTANCE);
    }
  }

  /**
   * Checks that no alarm is raised (ignoring the {@code excluded} alarms), that there is a leader,
   * and that a read succeeds. A serializable check does not require a leader. The response reports
   * the first failure.
   */
  private void health(List<String> excluded, boolean serializable, HttpResponder response) {
    GatewayServices services = startup.services();
    if (services == null) {
      respond(serializable ? null : NO_LEADER, /* isStarting= */ true, response);
      return;
    }
    StoreService store = services.store();
    var verdict =
        status(store)
            .thenCompose(status -> {
              for (Alarm alarm : status.alarms()) {
                if (!excluded.contains(alarm.kind().name())) {
                  return done("ALARM " + alarm.kind().name());
                }
              }
              if (!serializable && status.leader() == 0) {
                return done(NO_LEADER);
              }
              CompletableFuture<@Nullable String> read =
                  read(store, serializable).toCompletableFuture();
              if (!serializable) {
                completeIfSick(read, NOT_SERVING, store, response);
              }
              return read.thenApply(failure -> failure == null ? null : "RANGE ERROR:" + failure);
            })
            .exceptionally(failure -> "RANGE ERROR:" + GatewayServices.textOf(failure));
    response.when(verdict, reason -> respond(reason, /* isStarting= */ false, response));
  }

  private void respond(@Nullable String reason, boolean isStarting, HttpResponder response) {
    metrics.countResponse(reason == null);
    JsonObject json = new JsonObject();
    json.addProperty("health", String.valueOf(reason == null));
    json.addProperty("reason", reason == null ? "" : reason);
    String body = ResponseJson.format(json, true);
    if (reason == null) {
      failures.remove("/health");
      response.send(HttpResponseStatus.OK, HttpResponder.TEXT, body);
    } else {
      if (!isStarting && isNewFailure("/health", reason)) {
        log.warn("/health error", field("output", body), field("status-code", "503"));
      }
      response.sendError(HttpResponseStatus.SERVICE_UNAVAILABLE, body, EmptyHttpHeaders.INSTANCE);
    }
  }

  private boolean isNewFailure(String path, String reason) {
    return !reason.equals(failures.put(path, reason));
  }

  private static CompletionStage<MaintenanceService.Status> status(StoreService store) {
    return store.maintenance().status(Caller.LOCAL);
  }

  private static CompletionStage<@Nullable String> corruption(StoreService store) {
    return passes(
        status(store),
        status ->
            status.alarms().stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT)
                ? "alarm activated: CORRUPT"
                : null);
  }

  private static CompletionStage<@Nullable String> learner(StoreService store) {
    return passes(status(store), status -> status.learner() ? "not supported for learner" : null);
  }

  private static CompletionStage<@Nullable String> read(StoreService store, boolean serializable) {
    RangeRequest first =
        RangeRequest.of(KeyRange.ALL)
            .withLimit(1)
            .withSerializable(serializable)
            .withKeysOnly(true);
    return store
        .kv()
        .range(Caller.LOCAL, first)
        .<@Nullable String>handle((_, failure) ->
            failure == null || isDisputed(failure) ? null : GatewayServices.textOf(failure))
        .thenApply(failure ->
            failure == null || serializable || store.isServing() ? failure : NOT_SERVING);
  }

  /** The check of the alarms reports this. A restart by a liveness probe would not help. */
  private static boolean isDisputed(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof StoreException refusal
        && refusal.reason() instanceof Reason.CorruptCluster;
  }

  private static <T> CompletionStage<@Nullable String> passes(
      CompletionStage<T> future, Function<T, @Nullable String> judge) {
    return future.handle((result, failure) ->
        failure == null ? judge.apply(result) : GatewayServices.textOf(failure));
  }

  private static CompletionStage<@Nullable String> done(@Nullable String reason) {
    return CompletableFuture.completedFuture(reason);
  }
}
