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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestReporter;

/** Tries every method of etcd's API on a transport in front of a {@link ManualStore}. */
final class MethodProbe {
  /** A caller has no token, a token and a demand for a leader, or only a token. */
  private static final int CALLERS = 3;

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
        method -> {
          for (int i = 0; i < CALLERS; i++) {
            inFlight.add(begin(method, example(method)));
          }
        });
    for (Exchange exchange : inFlight.reversed()) {
      assertThat(exchange.response)
          .as("the response to %s before the store has given one", exchange.call.method())
          .isNotDone();
      refuse(exchange);
    }
  }

  void requireRequests() {
    Set<String> reached = new HashSet<>();
    forEachMethod(
        services(),
        method -> {
          for (boolean isFull : List.of(true, false)) {
            for (Samples.Family family : new Samples(isFull).requests(prototype(method))) {
              if (isFull) {
                String target = refuse(begin(method, family.base())).method();
                assertThat(reached.add(target))
                    .as("whether only %s reaches %s", method.getFullMethodName(), target)
                    .isTrue();
              }
              requireCarried(
                  "a request to " + method.getFullMethodName(),
                  family,
                  request -> refuse(begin(method, request)).arguments());
            }
          }
        });
  }

  void requireResults() {
    forEachMethod(
        services(),
        method -> {
          Object request = example(method);
          Type type = refuse(begin(method, request)).resultType();
          if (List.<Type>of(Void.class, RangeStream.class, BackupStream.class).contains(type)) {
            return;
          }
          for (Samples.Family family : new Samples(true).results(type)) {
            requireCarried(
                "a result of " + method.getFullMethodName(),
                family,
                result -> {
                  Exchange exchange = begin(method, request);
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

  /** Consecutive calls have different credentials, or none, and the store must see just those. */
  private Exchange begin(MethodDescriptor<Message, Message> method, Object request) {
    String token = ++calls % CALLERS == 0 ? null : "Token." + calls;
    boolean requiresLeader = calls % CALLERS == 1;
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
    assertThat(caller)
        .as("the token, certificate name and demand for a leader in %s", method.getFullMethodName())
        .extracting(Caller::token, Caller::certificateName, Caller::requireLeader)
        .containsExactly(token, null, requiresLeader);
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
