// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.ClusterGrpc;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.LeaseGrpc;
import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.v3electionpb.ElectionGrpc;
import io.cairn.apiprotos.v3lockpb.LockGrpc;
import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.report.Remark;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.RangeStream;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.io.InputStream;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestReporter;

/** Tries every method of etcd's API on a transport in front of a {@link ManualStore}. */
final class MethodProbe {
  /** What a client sends with its call. */
  private enum Sends {
    NOTHING,
    TOKEN,
    TOKEN_AND_DEMAND_FOR_LEADER
  }

  /** One call, as the store and the client see it. The client waits for one message. */
  private record Exchange(
      ManualStore.Call call,
      ClientCall<Message, Message> client,
      CompletableFuture<Message> response) {}

  private final ManualStore store;
  private final Channel channel;
  private final Duration timeout;
  private final TestReporter reporter;
  private int calls;

  MethodProbe(ManualStore store, Channel channel, Duration timeout, TestReporter reporter) {
    this.store = store;
    this.channel = channel;
    this.timeout = timeout;
    this.reporter = reporter;
  }

  /** All calls are in flight on one connection, and are refused in reverse order. */
  void requireCallersAndRefusals() {
    List<Exchange> inFlight = new ArrayList<>();
    forEachMethod(
        Stream.concat(
            services(),
            Stream.of(LockGrpc.getServiceDescriptor(), ElectionGrpc.getServiceDescriptor())),
        method -> inFlight.add(begin(method, example(method), Sends.TOKEN_AND_DEMAND_FOR_LEADER)));
    for (Exchange exchange : inFlight.reversed()) {
      assertThat(exchange.response)
          .as("the response to %s before the store has given one", exchange.call.method())
          .isNotDone();
      refuse(exchange);
    }
  }

  void requireRequests() {
    Map<String, String> origins = new HashMap<>();
    forEachMethod(
        services(),
        method -> {
          for (boolean isFull : List.of(true, false)) {
            for (Samples.Family family : new Samples(isFull).requests(prototype(method))) {
              boolean varies = isFull || Level.ofThisRun() == Level.FULL;
              String name = method.getFullMethodName();
              requireCarried(
                  "a request to " + name,
                  varies ? family : new Samples.Family(family.base(), List.of()),
                  request -> {
                    ManualStore.Call call =
                        refuse(begin(method, request, isFull ? Sends.TOKEN : Sends.NOTHING));
                    assertThat(origins.computeIfAbsent(call.method(), _ -> name))
                        .as("the one method that leads to %s", call.method())
                        .isEqualTo(name);
                    return call.arguments();
                  });
            }
          }
        });
  }

  void requireResults() {
    forEachMethod(
        services(),
        method -> {
          Object request = example(method);
          Exchange first = begin(method, request, Sends.NOTHING);
          Type type = first.call.resultType();
          if (List.<Type>of(Void.class, RangeStream.class, BackupStream.class).contains(type)) {
            refuse(first);
            return;
          }
          for (Samples.Family family : new Samples(true).results(type)) {
            requireCarried(
                "a result of " + method.getFullMethodName(),
                family,
                result -> {
                  Exchange exchange =
                      first.response.isDone() ? begin(method, request, Sends.NOTHING) : first;
                  exchange.call.response().complete(result);
                  assertThat(exchange.response)
                      .as("the response with %s", result)
                      .succeedsWithin(timeout);
                  if (!method.getType().serverSendsOneMessage()) {
                    exchange.client.cancel("the client leaves", null);
                    assertThat(exchange.call.isClosed())
                        .as(
                            "closing the store's stream after the client has left %s",
                            method.getFullMethodName())
                        .succeedsWithin(timeout);
                  }
                  return Leaves.of(exchange.response.join());
                });
          }
        });
  }

  private static void requireCarried(
      String what, Samples.Family family, Function<Object, Leaves> carry) {
    Leaves in = Leaves.of(family.base());
    Leaves out = carry.apply(family.base());
    Leaves.requireCarried(what, Leaves.NONE, in, Leaves.NONE, out);
    family
        .variants()
        .forEach(variant ->
            Leaves.requireCarried(what, in, Leaves.of(variant), out, carry.apply(variant)));
  }

  private static Stream<ServiceDescriptor> services() {
    return Stream.of(
        KVGrpc.getServiceDescriptor(),
        WatchGrpc.getServiceDescriptor(),
        LeaseGrpc.getServiceDescriptor(),
        ClusterGrpc.getServiceDescriptor(),
        MaintenanceGrpc.getServiceDescriptor(),
        AuthGrpc.getServiceDescriptor());
  }

  @SuppressWarnings("unchecked") // All requests and responses of these services are messages.
  private void forEachMethod(
      Stream<ServiceDescriptor> services, Consumer<MethodDescriptor<Message, Message>> test) {
    for (MethodDescriptor<?, ?> method :
        services.flatMap(service -> service.getMethods().stream()).toList()) {
      try {
        test.accept((MethodDescriptor<Message, Message>) method);
      } catch (CompletionException e) {
        if (Status.fromThrowable(e).getCode() != Status.Code.UNIMPLEMENTED) {
          throw new AssertionError(
              "a request to %s does not reach the store: %s"
                  .formatted(method.getFullMethodName(), e.getCause()),
              e);
        }
        Remark.NOT_TRIED.publish(
            reporter, "the methods of " + method.getServiceName() + " that the transport lacks");
      }
    }
  }

  /** Each call has its own token, so that one which a transport remembers shows in the next. */
  private Exchange begin(MethodDescriptor<Message, Message> method, Object request, Sends sends) {
    String token = sends == Sends.NOTHING ? null : "Token." + ++calls;
    boolean requiresLeader = sends == Sends.TOKEN_AND_DEMAND_FOR_LEADER;
    Metadata headers = new Metadata();
    if (token != null) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    if (requiresLeader) {
      headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    }
    CompletableFuture<ManualStore.Call> arrival = store.expect();
    CompletableFuture<Message> response = new CompletableFuture<>();
    ClientCall<Message, Message> client =
        channel.newCall(method, CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor()));
    client.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message message) {
            response.complete(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            Exception end = status.asException();
            arrival.completeExceptionally(end);
            response.completeExceptionally(end);
          }
        },
        headers);
    client.request(2);
    client.sendMessage((Message) request);
    if (method.getType().clientSendsOneMessage()) {
      client.halfClose();
    }
    ManualStore.Call call = arrival.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
    Caller caller = call.caller();
    assertThat(caller)
        .as("the caller of %s; Caller.LOCAL bypasses access control", method.getFullMethodName())
        .isNotSameAs(Caller.LOCAL);
    assertThat(
            Arrays.<@Nullable Object>asList(
                caller.token(), caller.certificateName(), caller.requireLeader()))
        .as("the token, certificate name and demand for a leader in %s", method.getFullMethodName())
        .isEqualTo(Arrays.<@Nullable Object>asList(token, null, requiresLeader));
    return new Exchange(call, client, response);
  }

  private ManualStore.Call refuse(Exchange exchange) {
    exchange.call.refuse();
    String outcome =
        exchange
            .response
            .handle((_, end) -> end == null ? "a result" : end.toString())
            .completeOnTimeout("nothing", timeout.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!outcome.contains("permission denied")) {
      throw new AssertionError(
          "the store denies %s, but the client gets %s".formatted(exchange.call.method(), outcome));
    }
    return exchange.call;
  }

  private static Object example(MethodDescriptor<Message, Message> method) {
    return new Samples(true).requests(prototype(method)).getFirst().base();
  }

  private static Message prototype(MethodDescriptor<Message, Message> method) {
    return method.parseRequest(InputStream.nullInputStream());
  }
}
