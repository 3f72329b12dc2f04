// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.Reason;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds out whether a link leads to a member that serves keys and has a quorum.
 *
 * <p>A linearizable member list proves that, and needs no permission. A learner refuses the list,
 * and etcd's proxy and etcd 3.4 respond without a quorum. They get a read instead. A denied read is
 * proof enough, because the member has served it.
 */
@OnLane("cairn-client-io")
final class Probe {
  private static final long SECONDS_MAX = 10;

  private final Login login;
  private final Link link;
  private final Consumer<Status> verdict;
  private FieldReader response = new FieldReader(Bytes.EMPTY);

  /** Prepares a probe, which reports OK or the status that disqualifies the link. */
  Probe(Login login, Link link, Consumer<Status> verdict) {
    this.login = login;
    this.link = link;
    this.verdict = verdict;
  }

  void start(boolean isNewLink) {
    ask(
        RemoteCluster.LIST,
        RemoteCluster.listRequest(true),
        status -> {
          boolean isLearner = Reasons.find(status) instanceof Reason.NotSupportedForLearner;
          boolean isGrpcProxy = status.isOk() && response.bytes(1).isEmpty(); // It sends no header.
          boolean provesNothing =
              isLearner || isGrpcProxy || status.getCode() == Status.Code.UNIMPLEMENTED;
          link.learn(new Traits(link.traits().version(), isLearner, isGrpcProxy));
          if (!provesNothing && blamesMember(status)) {
            verdict.accept(status);
          } else if (isNewLink) {
            identify(() -> conclude(provesNothing));
          } else {
            conclude(provesNothing);
          }
        });
  }

  private void identify(Runnable next) {
    ask(
        RemoteMaintenance.STATUS,
        new FieldWriter(),
        status -> {
          if (status.getCode() == Status.Code.UNAVAILABLE
              || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            verdict.accept(status);
          } else {
            link.learn(
                new Traits(
                    response.string(2), link.traits().isLearner(), link.traits().isGrpcProxy()));
            next.run();
          }
        });
  }

  private void conclude(boolean needsRead) {
    if (!needsRead && !link.traits().listsMembersLocally()) {
      verdict.accept(Status.OK);
      return;
    }
    FieldWriter count = new FieldWriter().string(1, "health").flag(9, true);
    ask(
        RemoteKv.RANGE,
        count,
        status ->
            verdict.accept(
                status.getCode() == Status.Code.UNIMPLEMENTED || blamesMember(status)
                    ? status
                    : Status.OK));
  }

  private boolean blamesMember(Status status) {
    return !status.isOk() && Failure.of(link.endpoint(), status, false).blamesMember();
  }

  private void ask(Rpc rpc, FieldWriter request, Consumer<Status> onClose) {
    String token = Objects.requireNonNullElse(login.token(), "");
    response = new FieldReader(Bytes.EMPTY);
    link.start(
            rpc,
            Link.headers(token),
            CallOptions.DEFAULT.withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS),
            received -> response = received,
            (call, status) -> {
              if (Reasons.find(status) instanceof Reason.InvalidAuthToken) {
                login.replace(token);
              }
              try {
                if (!response.bytes(1).isEmpty()) {
                  link.setClusterId(response.header().clusterId());
                }
                onClose.accept(status);
              } catch (IllegalArgumentException malformed) {
                verdict.accept(Status.UNIMPLEMENTED.withCause(malformed));
              }
            })
        .sendLast(request.encoded());
  }
}
