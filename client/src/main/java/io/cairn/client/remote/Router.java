// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Reason;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member that gets all requests.
 *
 * <p>A member qualifies by responding to a probe, which needs a leader and a quorum. An HTTP/2 ping
 * would not reveal a member that is cut off from its peers.
 *
 * <p>Each check is a race in which the current link has a head start. Whenever a candidate fails or
 * stays silent, a new link to the next endpoint joins the race, and requests wait for the winner.
 * The current link is given up only when another has won, so a false suspicion costs little.
 */
@OnLane("cairn-client-io")
final class Router {
  private static final long HEAD_START_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  private static final long PROBE_SECONDS_MAX = 10;

  /** A name or a load balancer can stand for several members, of which only some are silent. */
  private static final int CANDIDATES_MIN = 3;

  /** The versions of etcd before 3.4.34, and from 3.5.0 to 3.5.15. */
  private static final Pattern OLD_ETCD =
      Pattern.compile("3\\.([0-3]\\.\\d+|4\\.([12]?\\d|3[0-3])|5\\.(\\d|1[0-5]))(\\D.*)?");

  private final Connection connection;
  private final Dialer dialer;
  private final List<Endpoint> endpoints;
  private final long headStartNanos;

  private @Nullable Link current;
  private boolean isSuspected;
  private @Nullable Race race;

  // The loop writes this before it uses a new link, and the threads of watches read it.
  private volatile boolean isOldEtcd;

  Router(Connection connection, Dialer dialer, Settings settings) {
    this.connection = connection;
    this.dialer = dialer;
    this.endpoints = settings.endpoints();
    this.headStartNanos =
        Math.min(HEAD_START_NANOS_MAX, settings.timeout().toNanos() / (endpoints.size() + 1));
  }

  /** Returns the link for new requests, or null if they must wait. */
  @Nullable Link link() {
    return isSuspected ? null : current;
  }

  boolean isOldEtcd() {
    return isOldEtcd;
  }

  /** Starts a race, unless one is in progress. */
  void check() {
    if (race == null) {
      race = new Race();
      race.start();
    }
  }

  /** Holds back requests until {@code link} or another one has passed a probe. */
  void suspect(Link link) {
    if (link == current) {
      isSuspected = true;
      check();
    }
  }

  /** Says what is wrong with the endpoints. */
  String problem() {
    Map<Endpoint, String> known = race == null ? Map.of() : race.problems;
    return endpoints.stream()
        .map(endpoint -> known.getOrDefault(endpoint, endpoint + " " + Diagnosis.SILENT))
        .distinct()
        .collect(Collectors.joining("; "));
  }

  void close() {
    race = null;
    current = null;
    dialer.close();
  }

  private final class Race {
    private final Loop.Timer headStart = connection.loop().newTimer();
    private final List<Endpoint> untried = new ArrayList<>(endpoints);
    private final List<Link> opened = new ArrayList<>();
    private final Map<Endpoint, String> problems = new HashMap<>();
    private final Set<Endpoint> untrusted = new HashSet<>();
    private int candidates = endpoints.size();

    void start() {
      Collections.shuffle(untried); // This spreads the clients over the members.
      Link link = current;
      if (link == null) {
        widen();
        return;
      }
      // The same endpoint is tried last. Only the connection may be dead, as behind a load
      // balancer.
      untried.remove(link.endpoint());
      untried.add(link.endpoint());
      probe(link, 0);
      widenWhenSilent(link);
    }

    /** A probe can be queued behind a long response, which is no reason to leave the member. */
    private void widenWhenSilent(Link link) {
      long received = link.receivedBytes();
      headStart.set(
          headStartNanos,
          () -> {
            if (link.receivedBytes() == received) {
              widen();
            } else {
              widenWhenSilent(link);
            }
          });
    }

    private void widen() {
      if (race == this && !untried.isEmpty()) {
        isSuspected = true;
        dial(untried.removeFirst(), 0);
        headStart.set(headStartNanos, this::widenAgain);
      }
    }

    private void widenAgain() {
      if (untried.isEmpty() && candidates < CANDIDATES_MIN) {
        untried.add(endpoints.get(candidates++ % endpoints.size()));
      }
      widen();
    }

    private void dial(Endpoint endpoint, int failures) {
      Consumer<String> failed =
          problem -> {
            problems.put(endpoint, problem);
            again(failures, () -> dial(endpoint, failures + 1));
          };
      dialer.resolve(
          endpoint,
          target -> {
            if (race != this) {
              return;
            }
            try {
              opened.add(dialer.open(target));
            } catch (RuntimeException | LinkageError e) {
              failed.accept("gRPC cannot open a channel to " + endpoint + " (" + e + ")");
              return;
            }
            probe(opened.getLast(), failures);
          },
          failed);
    }

    private void probe(Link link, int failures) {
      ask(
          link,
          RemoteCluster.LIST,
          RemoteCluster.listRequest(true),
          members -> {},
          status -> {
            Failure failure = status.isOk() ? null : Failure.of(link.endpoint(), status, false);
            if (failure != null && failure.blamesMember()) {
              report(link, status, failure);
              retry(link, status, failures);
            } else if (link == current) {
              win(link);
            } else {
              identify(link, failures);
            }
          });
    }

    /** Asks for the version. A member that wants a login for this is not an old etcd. */
    private void identify(Link link, int failures) {
      StringBuilder version = new StringBuilder();
      ask(
          link,
          RemoteMaintenance.STATUS,
          new Request(),
          response -> version.append(response.string(2)),
          status -> {
            if (status.getCode() == Status.Code.UNAVAILABLE
                || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
              retry(link, status, failures);
            } else {
              isOldEtcd = OLD_ETCD.matcher(version).matches();
              win(link);
            }
          });
    }

    private void ask(
        Link link,
        Rpc rpc,
        Request request,
        Consumer<Response> onResponse,
        Consumer<Status> onClose) {
      String token = Objects.requireNonNullElse(connection.login().token(), "");
      CallOptions options =
          CallOptions.DEFAULT.withDeadlineAfter(PROBE_SECONDS_MAX, TimeUnit.SECONDS);
      link.start(
              rpc,
              Link.headers(token),
              options,
              onResponse,
              (call, status) -> {
                if (race == this) {
                  onClose.accept(status);
                }
              })
          .sendLast(request.encoded());
    }

    private void report(Link link, Status status, Failure failure) {
      if (untrusted.contains(link.endpoint())) {
        return; // A later attempt may miss the TLS alert, and would explain less.
      }
      problems.put(
          link.endpoint(),
          Reasons.find(status) != null
              ? failure.message()
              : link.endpoint() + " " + Diagnosis.of(link.endpoint(), status, current != null));
      // Only the first connection fails early. Later, watches must outlast a rotation of
      // certificates.
      if (current == null && Diagnosis.isCertificateProblem(status)) {
        untrusted.add(link.endpoint());
        if (untrusted.containsAll(endpoints)) {
          connection.failWaiting(
              new Failure(Failure.Kind.FINAL, new Reason.AuthenticationFailed(), problem()));
        }
      }
    }

    private void retry(Link link, Status status, int failures) {
      // A responsive link is reused a few times, so that an election causes few TLS handshakes.
      if (Reasons.find(status) != null && failures % 4 != 3) {
        again(failures, () -> probe(link, failures + 1));
      } else if (opened.remove(link)) {
        link.channel().shutdownNow();
        again(failures, () -> dial(link.endpoint(), failures + 1));
      } else {
        widen();
      }
    }

    private void again(int failures, Runnable attempt) {
      if (failures == 0) {
        widen();
      }
      connection
          .loop()
          .newTimer()
          .set(
              Loop.backoffNanos(failures),
              () -> {
                if (race == this) {
                  attempt.run();
                }
              });
    }

    private void win(Link link) {
      race = null;
      headStart.cancel();
      opened.remove(link);
      opened.forEach(loser -> loser.channel().shutdownNow());
      if (current != null && current != link) {
        current.channel().shutdown(); // Writes in flight may still get their responses.
      }
      current = link;
      if (isSuspected) {
        isSuspected = false;
        connection.resume();
      }
    }
  }
}
