// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.monitoring;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.GetEndpoint;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.StoreService;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.math.BigInteger;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The endpoints that etcd serves on the peer port to any HTTP/1.1 client. */
public final class MemberEndpoints {
  private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

  private final StoreService store;

  public MemberEndpoints(StoreService store) {
    this.store = store;
  }

  public @Nullable Endpoint endpoint(String path) {
    return switch (path) {
      case "/version" -> new GetEndpoint(InformationEndpoints::version);
      case "/members" -> new GetEndpoint(this::members);
      case "/downgrade/enabled" -> new GetEndpoint(this::downgrade);
      case "/raft/probing" -> new GetEndpoint(MemberEndpoints::probing);
      default -> null;
    };
  }

  private void members(HttpResponder response) {
    response.when(
        store.cluster().list(Caller.LOCAL, false),
        members ->
            response.send(
                HttpResponseStatus.OK,
                HttpResponder.JSON,
                JSON.toJson(members.members().stream().map(MemberEndpoints::json).toList()) + "\n",
                new DefaultHttpHeaders()
                    .set("X-Etcd-Cluster-ID", Long.toHexString(members.header().clusterId()))));
  }

  private static Map<String, Object> json(Member member) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", new BigInteger(Long.toUnsignedString(member.id())));
    json.put("peerURLs", member.peerUrls());
    if (member.learner()) {
      json.put("isLearner", true);
    }
    if (!member.name().isEmpty()) {
      json.put("name", member.name());
    }
    if (!member.clientUrls().isEmpty()) {
      json.put("clientURLs", member.clientUrls());
    }
    return json;
  }

  private void downgrade(HttpResponder response) {
    response.when(
        store.maintenance().status(Caller.LOCAL),
        status ->
            response.send(
                HttpResponseStatus.OK,
                HttpResponder.TEXT,
                String.valueOf(!status.downgradeTarget().isEmpty())));
  }

  private static void probing(HttpResponder response) {
    Map<String, Object> health = new LinkedHashMap<>();
    health.put("OK", true);
    health.put("Now", Instant.now().toString());
    response.send(HttpResponseStatus.OK, HttpResponder.JSON, JSON.toJson(health) + "\n");
  }
}
