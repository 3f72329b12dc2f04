// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.FullyOptimized;
import io.cairn.endtoend.Http;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.monitoring.MetricsPage;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the pods of a manifest as processes, with their own arguments, variables, volumes and
 * probes. Each pod has a loopback address of its own, so its ports are free.
 */
public final class Pods implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Path directory;
  private final String name;
  private final Map<Integer, ServerProcess> members = new TreeMap<>();
  private Node objects;

  /** Prepares the pods of the StatefulSet {@code name} in the default namespace. */
  public Pods(Path directory, String name, Node objects) throws IOException {
    this.directory = directory;
    this.name = name;
    this.objects = objects;
    Files.write(
        directory.resolve("hosts"),
        IntStream.range(0, 9)
            .mapToObj(i -> "%s %s-%d.%2$s.default.svc".formatted(address(i), name, i))
            .toList());
  }

  public static String address(int ordinal) {
    long unique = ProcessHandle.current().pid() % 62_000;
    return "127.%d.%d.%d".formatted(1 + unique / 250, 1 + unique % 250, ordinal + 1);
  }

  /** Replaces the manifest for the pods that start later. */
  void update(Node objects) {
    this.objects = objects;
  }

  /**
   * Returns the directory of a claim, Secret or ConfigMap. The test fills those that the manifest
   * lacks.
   */
  public Path files(String kind, String object) throws IOException {
    Path files = Files.createDirectories(directory.resolve(kind).resolve(object));
    if (objects.has(kind + "/" + object)) {
      Node data = objects.at(kind + "/" + object, "data");
      for (String key : data.keys()) {
        Files.write(
            files.resolve(key),
            kind.equals("Secret")
                ? Base64.getDecoder().decode(data.text(key))
                : data.text(key).getBytes(UTF_8));
      }
    }
    return files;
  }

  /** Starts members at the same time. */
  void launch(int... ordinals) throws Exception {
    Node pod = objects.at("StatefulSet/" + name, "spec", "template", "spec");
    for (int i : ordinals) {
      ServerProcess member =
          ServerProcess.prepare(
              command(pod, name + "-" + i, address(i)), 2379, directory.resolve(i + ".log"));
      members.put(i, member);
      member.launch();
    }
  }

  public void start(int... ordinals) throws Exception {
    launch(ordinals);
    awaitProbes(ordinals);
  }

  void awaitProbes(int... ordinals) throws Exception {
    Node container =
        objects.list("StatefulSet/" + name, "spec", "template", "spec", "containers").getFirst();
    for (int i : ordinals) {
      member(i).awaitReady();
      for (String kind : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
        Node probe = container.at(kind, "httpGet");
        String port = container.at("ports").named(probe.text("port")).text("containerPort");
        String url = "http://" + address(i) + ":" + port + probe.text("path");
        Eventually.holds("a success of " + url, TIMEOUT, () -> Http.get(url).statusCode() == 200);
      }
    }
  }

  /** Waits until the leader reports that {@code revision} can be restored from the archive. */
  void awaitArchived(long revision) throws Exception {
    Eventually.holds(
        "revision " + revision + " in the archive",
        TIMEOUT,
        () -> {
          for (int i : members.keySet()) {
            URI metrics = URI.create("http://" + address(i) + ":2381");
            if (MetricsPage.at(metrics).sum("cairn_archive_revision") >= revision) {
              return true;
            }
          }
          return false;
        });
  }

  ServerProcess member(int ordinal) {
    return Objects.requireNonNull(members.get(ordinal));
  }

  /** Runs the pod of a CronJob once. */
  ServerProcess.Ended run(String job) throws Exception {
    return ServerProcess.run(
        command(
            objects.at("CronJob/" + job, "spec", "jobTemplate", "spec", "template", "spec"),
            job,
            address(9)));
  }

  private List<String> command(Node pod, String podName, String address) throws IOException {
    Node container = pod.list("containers").getFirst();
    Map<String, String> local = new HashMap<>(Map.of("0.0.0.0", address));
    for (Node mount : container.list("volumeMounts")) {
      local.put(mount.text("mountPath"), volume(pod, podName, mount.text("name")).toString());
    }
    Map<String, String> fields =
        Map.of(
            "metadata.name",
            podName,
            "metadata.namespace",
            "default",
            "metadata.annotations['cairn.io/force-new-cluster']",
            "");
    List<String> command =
        new ArrayList<>(
            List.of(
                "/usr/bin/env",
                "CAIRN_JAVA_OPTIONS="
                    + FullyOptimized.Switch.javaOptions()
                    + "-Djdk.net.hosts.file="
                    + directory.resolve("hosts")));
    Map<String, String> variables = new TreeMap<>();
    for (Node source : container.has("envFrom") ? container.list("envFrom") : List.<Node>of()) {
      Node map = objects.at("ConfigMap/" + source.text("configMapRef", "name"));
      if (map.has("data")) {
        map.at("data")
            .keys()
            .forEach(key -> variables.put(key, replace(map.text("data", key), local)));
      }
    }
    for (Node variable : container.list("env")) {
      variables.put(
          variable.text("name"),
          variable.has("value")
              ? replace(variable.text("value"), local)
              : Objects.requireNonNull(
                  fields.get(variable.text("valueFrom", "fieldRef", "fieldPath"))));
    }
    variables.forEach((variable, value) -> {
      local.put("$(" + variable + ")", value);
      command.add(variable + "=" + value);
    });
    String program =
        container.has("command") ? container.list("command").getFirst().text() : "cairn";
    command.add(ServerProcess.launcher().resolveSibling(program).toString());
    container.list("args").forEach(argument -> command.add(replace(argument.text(), local)));
    return command;
  }

  private static String replace(String text, Map<String, String> local) {
    return Pattern.compile(
            local.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|")))
        .matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement(Objects.requireNonNull(local.get(found.group()))));
  }

  private Path volume(Node pod, String podName, String volumeName) throws IOException {
    if (pod.list("volumes").stream().noneMatch(each -> each.text("name").equals(volumeName))) {
      return files("claim", volumeName + "-" + podName);
    }
    Node volume = pod.at("volumes").named(volumeName);
    if (volume.has("persistentVolumeClaim")) {
      return files("claim", volume.text("persistentVolumeClaim", "claimName"));
    }
    Path mounted = Files.createTempDirectory(directory, volumeName);
    if (volume.has("secret")) {
      copy(files("Secret", volume.text("secret", "secretName")), mounted);
    } else if (!volume.has("emptyDir")) {
      for (Node source : volume.list("projected", "sources")) {
        copy(
            source.has("secret")
                ? files("Secret", source.text("secret", "name"))
                : files("ConfigMap", source.text("configMap", "name")),
            mounted);
      }
    }
    return mounted;
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }

  /** Kills members, and gives them empty volumes. */
  void loseVolumes(int... ordinals) throws IOException {
    for (int i : ordinals) {
      member(i).close();
      Files.move(
          files("claim", "data-" + name + "-" + i),
          Files.createTempDirectory(directory, "lost").resolve("data"));
    }
  }

  void killAll() {
    members.values().forEach(ServerProcess::close);
  }

  @Override
  public void close() {
    killAll();
  }
}
