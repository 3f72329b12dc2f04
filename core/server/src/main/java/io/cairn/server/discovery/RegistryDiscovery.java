// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.discovery;

import static io.cairn.spi.environment.EventLog.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.AuthenticateRequest;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.member.InitialCluster;
import io.cairn.member.StartRefusal;
import io.cairn.server.discovery.Discovery.RegistryUser;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.tls.TlsProvider;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Finds the founding members of a new cluster. An existing cluster serves as the registry. Each
 * founder registers there under a shared token, and waits until the expected number of members have
 * registered. The keys and values have etcd's format, so etcd and Cairn members could find each
 * other.
 */
final class RegistryDiscovery implements AutoCloseable {
  private static final String REGISTRY = "/_etcd/registry/";

  /** How many times the retry delay may double. The longest delay is 2^8 seconds, as in etcd. */
  private static final int DOUBLINGS_MAX = 8;

  private static final long POLL_MILLIS = 500;

  private final Discovery.Registry registry;
  private final CompletableFuture<?> stopRequested;
  private final EventLog log;
  private final RegistryChannels channels;
  private int failures;

  /** The members that have registered, in the order in which they did so. */
  private record Registered(List<KeyValue> members, int size) {
    boolean has(String key) {
      return members.stream()
          .limit(size)
          .anyMatch(each -> each.getKey().toStringUtf8().equals(key));
    }
  }

  /** Creates a client of the registry. The client gives up when {@code stopRequested} completes. */
  RegistryDiscovery(
      Discovery.Registry registry,
      TlsProvider tls,
      CompletableFuture<?> stopRequested,
      EventLog log) {
    this.registry = registry;
    this.stopRequested = stopRequested;
    this.log = log;
    this.channels = new RegistryChannels(registry, tls);
  }

  /**
   * Registers this member, and returns once all founders have registered.
   *
   * @throws StartRefusal if the cluster is full, or unknown to the registry
   */
  InitialCluster find(InitialCluster configured) {
    String name = configured.self();
    List<String> urls = configured.advertisedPeerUrls();
    String self =
        REGISTRY
            + registry.token()
            + "/members/"
            + MemberIds.text(MemberIds.ofInitialMember(urls, registry.token()));
    Registered registered = registered();
    if (!registered.has(self)) {
      requireRoom(registered);
      String founder = name + "=" + String.join("," + name + "=", urls);
      call(stub ->
          stub.put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFrom(self, UTF_8))
                  .setValue(ByteString.copyFrom(founder, UTF_8))
                  .build()));
      registered = registered();
      if (!registered.has(self)) {
        throw new StartRefusal("discovery: cluster is full");
      }
    }
    int known = -1;
    while (registered.members().size() < registered.size()) {
      if (known != registered.members().size()) {
        known = registered.members().size();
        log.info(
            "waiting for peers from discovery registry",
            field("registered", known),
            field("cluster-size", registered.size()));
      }
      pause(POLL_MILLIS);
      registered = registered();
    }
    return new InitialCluster(
        name, founders(registered), configured.joins(), registry.token(), urls);
  }

  private static void requireRoom(Registered registered) {
    if (registered.members().size() >= registered.size()) {
      throw new StartRefusal(
          "discovery: cluster is full", "failed to bootstrap; discovery token was already used");
    }
  }

  private Registered registered() {
    RangeResponse size = range(REGISTRY + registry.token() + "/_config/size", false);
    if (size.getKvsCount() == 0) {
      throw new StartRefusal("discovery: size key not found");
    }
    int count;
    try {
      count = Integer.parseInt(size.getKvs(0).getValue().toStringUtf8());
    } catch (NumberFormatException e) {
      count = 0;
    }
    if (count <= 0) {
      throw new StartRefusal("discovery: size key is bad");
    }
    return new Registered(
        range(REGISTRY + registry.token() + "/members/", true).getKvsList(), count);
  }

  private RangeResponse range(String key, boolean isPrefix) {
    RangeRequest.Builder request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(key, UTF_8))
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND);
    if (isPrefix) {
      // To get the end of the range, increment the prefix's last byte from '/' to '0'.
      request.setRangeEnd(ByteString.copyFrom(key.substring(0, key.length() - 1) + "0", UTF_8));
    }
    return call(stub -> stub.range(request.build()));
  }

  private static Map<String, List<String>> founders(Registered registered) {
    Map<String, List<String>> founders = new TreeMap<>();
    for (KeyValue member : registered.members().subList(0, registered.size())) {
      for (String part : member.getValue().toStringUtf8().split(",", -1)) {
        int equals = part.indexOf('=');
        if (equals < 1 || part.chars().anyMatch(Character::isISOControl)) {
          throw new StartRefusal("discovery: invalid peer URL: " + part);
        }
        founders
            .computeIfAbsent(part.substring(0, equals), _ -> new ArrayList<>())
            .add(part.substring(equals + 1));
      }
    }
    founders.values().forEach(urls -> urls.sort(null));
    return founders;
  }

  /** A call to the registry. */
  private interface Call<R> {
    R make(KVGrpc.KVBlockingStub stub);
  }

  /** Describes the failure on one line, without the stack trace that the status would include. */
  private static String describe(StatusRuntimeException failure) {
    Throwable cause = failure.getCause();
    return cause == null || cause.getMessage() == null
        ? String.valueOf(failure.getMessage())
        : failure.getMessage() + ": " + cause.getMessage();
  }

  /** Tries each endpoint in turn, with exponential backoff when none responds. */
  private <R> R call(Call<R> call) {
    while (true) {
      String reason = "";
      for (RegistryChannels.Endpoint endpoint : channels.all()) {
        try {
          R response =
              call.make(
                  KVGrpc.newBlockingStub(endpoint.channel())
                      .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(login(endpoint)))
                      .withDeadlineAfter(registry.requestNanos(), TimeUnit.NANOSECONDS));
          failures = 0;
          return response;
        } catch (StatusRuntimeException e) {
          reason = endpoint.name() + ": " + describe(e);
        }
      }
      if (failures > DOUBLINGS_MAX) {
        throw new StartRefusal("discovery: too many retries (" + reason + ")");
      }
      long seconds = 1L << failures++;
      log.warn(
          "failed to reach the discovery registry; retrying",
          field("error", reason),
          field("retry-after", seconds + "s"));
      pause(TimeUnit.SECONDS.toMillis(seconds));
    }
  }

  private Metadata login(RegistryChannels.Endpoint endpoint) {
    Metadata headers = new Metadata();
    if (registry.user().isPresent()) {
      RegistryUser user = registry.user().get();
      String token =
          AuthGrpc.newBlockingStub(endpoint.channel())
              .withDeadlineAfter(registry.requestNanos(), TimeUnit.NANOSECONDS)
              .authenticate(
                  AuthenticateRequest.newBuilder()
                      .setName(user.name())
                      .setPassword(user.password())
                      .build())
              .getToken();
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    return headers;
  }

  private void pause(long millis) {
    try {
      var _ = stopRequested.get(millis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return;
    } catch (ExecutionException e) {
      throw new StartRefusal("the start was cancelled", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new StartRefusal("the server was stopped while it waited for the other members");
  }

  @Override
  public void close() {
    channels.close();
  }
}
