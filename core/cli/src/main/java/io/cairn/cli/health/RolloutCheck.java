// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.operations.ToolException;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code cairnutl rollout-check}: the Helm chart's hook before a rollback (decision 047). It reads
 * the members' metrics ports, so it needs no credentials and no access to Kubernetes.
 */
public final class RolloutCheck implements Command {
  private static final String REPLICAS = "--replicas";
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int PAGE_BYTES_MAX = 16 << 20;

  enum State {
    READY,
    DOWN,
    SILENT
  }

  /** A pod, and the size of the cluster that it knows. The size is 0 if it has not responded. */
  record Pod(State state, long members) {}

  private RolloutCheck() {}

  public static CommandSpec specification() {
    return new RolloutCheck()
        .describedAs(
            "Fails if a rollout of a StatefulSet could cost its members the majority. The Helm"
                + " chart runs this before a rollback.")
        .addOption(SharedOptions.text(REPLICAS, "N", "The number of pods after the rollout."))
        .addPositional(
            SharedOptions.operands("URL")
                .description("The metrics URL of each possible pod, in the order of their numbers.")
                .build());
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    long replicas = SharedOptions.number(arguments, REPLICAS, 0);
    List<String> urls = arguments.matchedPositionalValue(0, List.of());
    if (replicas < 1
        || replicas > urls.size()
        || !urls.stream().allMatch(url -> url.matches("http://[\\w.-]+:\\d+"))) {
      throw new ToolException(
          "give " + REPLICAS + ", and http://HOST:PORT for each pod", ToolException.ARGUMENTS);
    }
    try {
      judge(urls.stream().map(url -> ask(url, terminal.out())).toList(), (int) replicas);
    } catch (ToolException e) {
      throw new ToolException(
          e.getMessage()
              + ". Before the next upgrade, remove Helm's record of this rollback; see 'Roll back'"
              + " in docs/operate/helm.md",
          e);
    }
  }

  static void judge(List<Pod> pods, int replicas) throws ToolException {
    boolean isServing = pods.stream().anyMatch(pod -> pod.state() == State.READY);
    // A pod that is not ready may have missed a removal.
    long members =
        pods.stream()
            .filter(pod -> !isServing || pod.state() == State.READY)
            .mapToLong(Pod::members)
            .max()
            .orElse(0);
    if (members > replicas) {
      throw new ToolException(
          "the cluster has %d members, but that revision has replicas=%d; upgrade to its other values instead"
              .formatted(members, replicas));
    }
    if (members == 0 && pods.stream().anyMatch(pod -> pod.state() == State.SILENT)) {
      throw new ToolException(
          "no member responds in time, so their state is unknown; allow this pod to reach their"
              + " metrics port, or check them yourself and use --no-hooks");
    }
    // Kubernetes replaces a pod as soon as all pods with higher numbers are ready.
    List<Integer> down = new ArrayList<>();
    for (int number = 0; number < replicas; number++) {
      if (pods.get(number).state() != State.READY) {
        down.add(number);
      } else if (!down.isEmpty() && replicas - down.size() - 1 <= replicas / 2) {
        throw new ToolException(
            "pod %d could be stopped while the pods %s are not ready; wait, or see 'Upgrade with a sick pod' in docs/operate/helm.md"
                .formatted(number, down));
      }
    }
  }

  private static Pod ask(String url, PrintStream out) {
    try {
      long members =
          get(url + "/metrics")
              .orElse("")
              .lines()
              .filter(line -> line.startsWith("etcd_network_known_peers{"))
              .count();
      boolean isReady = get(url + "/readyz").isPresent();
      out.printf("%s is %s, and knows %d members%n", url, isReady ? "ready" : "not ready", members);
      return new Pod(isReady ? State.READY : State.DOWN, members);
    } catch (UnknownHostException _) {
      out.println(url + " has no address");
      return new Pod(State.DOWN, 0);
    } catch (IOException e) {
      out.println(url + " does not respond: " + e.getMessage());
      return new Pod(e instanceof ConnectException ? State.DOWN : State.SILENT, 0);
    }
  }

  /** Returns the page, or nothing if its status is not 200. */
  private static Optional<String> get(String url) throws IOException {
    var request = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    try {
      request.setInstanceFollowRedirects(false);
      request.setConnectTimeout(TIMEOUT_MILLIS);
      // Without a majority, /readyz responds only after the member's request timeout.
      request.setReadTimeout(3 * TIMEOUT_MILLIS);
      return request.getResponseCode() == HttpURLConnection.HTTP_OK
          ? Optional.of(new String(request.getInputStream().readNBytes(PAGE_BYTES_MAX), UTF_8))
          : Optional.empty();
    } finally {
      request.disconnect();
    }
  }
}
