// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Reason;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member that gets all requests.
 *
 * <p>A member qualifies by responding to a {@link Probe}, which needs a leader and a quorum. An
 * HTTP/2 ping would not reveal a member that is cut off from its peers.
 *
 * <p>Each check is a race in which the current link has a head start. Whenever a candidate fails or
 * stays silent, a new link to the next endpoint joins the race, and requests wait for the winner.
 * The current link is given up only when another has won, so a false suspicion costs little. A
 * learner that serves reads wins only if no voter does. A link of another cluster does not win
 * ({@link ClusterChoice}).
 */
@OnLane("cairn-client-io")
final class Router {
  private static final long HEAD_START_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** A name or a load balancer can stand for several members, of which only some are silent. */
  private static final int CANDIDATES_MIN = 3;

  /** An endpoint of another cluster is asked again as seldom as one that has failed this often. */
  private static final int REFUSED_FAILURES = 8;

  private final Connection connection;
  private final Dialer dialer;
  private final List<Endpoint> endpoints;
  private final long headStartNanos;
  private final ClusterChoice cluster;

  private @Nullable Link current;
  private boolean isSuspected;
  private boolean knowsOnlyLearners;
  private @Nullable Race race;

  // The loop writes this before it uses a new link, and the threads of watches read it.
  private volatile Traits traits = Traits.UNKNOWN;

  Router(Connection connection, Dialer dialer, Settings settings) {
    this.connection = connection;
    this.dialer = dialer;
    this.endpoints = settings.endpoints();
    this.cluster = new ClusterChoice(endpoints);
    this.headStartNanos =
        Math.min(HEAD_START_NANOS_MAX, settings.timeout().toNanos() / (endpoints.size() + 1));
  }

  /** Returns the link for new requests, or null if they must wait. */
  @Nullable Link link() {
    return isSuspected ? null : current;
  }

  Traits traits() {
    return traits;
  }

  /** Whether all candidates of the last race were learners, so that a write need not wait. */
  boolean knowsOnlyLearners() {
    return knowsOnlyLearners;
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
    private final List<Link> learners = new ArrayList<>();

    /** Links that have passed a probe, but whose cluster the client has not chosen. */
    private final List<Link> undecided = new ArrayList<>();

    private final Loop.Timer decision = connection.loop().newTimer();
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
        knowsOnlyLearners = false;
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
            note(endpoint, problem);
            again(failures, () -> dial(endpoint, failures + 1));
            decideIfSettled();
          };
      dialer.resolve(
          endpoint,
          target -> {
            if (race != this) {
              return;
            }
            try {
              opened.add(dialer.open(target));
            } catch (LinkageError | ServiceConfigurationError e) {
              connection.failWaiting(Failure.ofClassPath(e));
              failed.accept(Diagnosis.ofClassPath(e));
              return;
            } catch (RuntimeException e) {
              failed.accept("gRPC cannot open a channel to " + endpoint + " (" + e + ")");
              return;
            }
            probe(opened.getLast(), failures);
          },
          failed);
    }

    private void probe(Link link, int failures) {
      link.setProbed(true);
      new Probe(
              connection.login(),
              link,
              status -> {
                link.setProbed(false);
                if (race != this) {
                  return;
                }
                if (!status.isOk()) {
                  report(link, status);
                  retry(link, status, failures);
                  decideIfSettled();
                } else if (cluster.admits(link)) {
                  qualify(link);
                } else {
                  compare(link);
                }
              })
          .start(link != current);
    }

    private void qualify(Link link) {
      if (link.traits().isLearner() && isSuspected && !(link == current && knowsOnlyLearners)) {
        reserve(link);
      } else {
        win(link);
      }
    }

    /** Gives all endpoints one head start to say which cluster they belong to. */
    private void compare(Link link) {
      isSuspected = true;
      undecided.add(link);
      if (undecided.size() == 1) {
        decision.set(headStartNanos, this::decide);
      }
      decideIfSettled();
      while (race == this && !undecided.isEmpty() && !untried.isEmpty()) {
        widen();
      }
    }

    private void decideIfSettled() {
      if (!undecided.isEmpty() && cluster.isSettled(undecided, problems.keySet())) {
        decide();
      }
    }

    private void decide() {
      decision.cancel();
      List<Link> links = List.copyOf(undecided);
      undecided.clear();
      if (race != this) {
        return;
      }
      cluster.choose(links);
      for (Link link : links) {
        if (!cluster.admits(link)) {
          note(link.endpoint(), cluster.problem(link));
          if (opened.remove(link)) {
            link.channel().shutdownNow();
            again(REFUSED_FAILURES, () -> dial(link.endpoint(), REFUSED_FAILURES));
          }
        }
      }
      if (!cluster.hasChosen()) {
        connection.failWaiting(
            new Failure(Failure.Kind.FINAL, new Reason.Internal(problem()), problem()));
      }
      for (Link link : links) {
        if (race == this && cluster.admits(link)) {
          qualify(link);
        }
      }
    }

    /** Gives the other candidates one more head start, in which a voter may win. */
    private void reserve(Link learner) {
      learners.add(learner);
      if (learners.size() == 1) {
        while (!untried.isEmpty() || candidates < CANDIDATES_MIN) {
          widenAgain();
        }
        headStart.set(
            headStartNanos,
            () -> {
              if (race == this) {
                win(learner);
              }
            });
      } else if (learners.stream().filter(opened::contains).count() == candidates) {
        knowsOnlyLearners = true;
        win(learners.getFirst());
      }
    }

    private void note(Endpoint endpoint, String problem) {
      // Before the first connection, the caller of connect learns of all problems.
      if (problems.put(endpoint, problem) == null && current != null && race == this) {
        connection.log().warn(problem + "; the client is looking for a member");
      }
    }

    private void report(Link link, Status status) {
      if (untrusted.contains(link.endpoint())) {
        return; // A later attempt may miss the TLS alert, and would explain less.
      }
      note(
          link.endpoint(),
          Reasons.find(status) != null && status.getCode() != Status.Code.UNIMPLEMENTED
              ? Failure.of(link.endpoint(), status, false).message()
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
              Backoff.OUTAGE.nanos(failures),
              () -> {
                if (race == this) {
                  attempt.run();
                }
              });
    }

    private void win(Link link) {
      race = null;
      headStart.cancel();
      decision.cancel();
      opened.remove(link);
      opened.forEach(loser -> loser.channel().shutdownNow());
      if (current != null && current != link) {
        current.channel().shutdown(); // Writes in flight may still get their responses.
      }
      undecided.forEach(other -> connection.log().warn(cluster.problem(other)));
      if (current == null) {
        problems.forEach((endpoint, problem) -> {
          if (!endpoint.equals(link.endpoint())) {
            connection.log().warn(problem + "; the client uses " + link.endpoint());
          }
        });
      } else if (current != link || !problems.isEmpty()) {
        connection.log().info("the client continues with " + link.endpoint());
      }
      current = link;
      traits = link.traits();
      if (isSuspected) {
        isSuspected = false;
        connection.resume();
      }
    }
  }
}
