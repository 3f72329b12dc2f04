// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Row.Kind;
import io.cairn.benchmarks.load.KubernetesLoad;
import io.cairn.benchmarks.load.ProcessUsage;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Measures a {@link KubernetesLoad} over mutual TLS. Each row has a new server, which the same load
 * has warmed.
 */
final class KubernetesTrial implements Trial {
  private static final Duration COMPACTION_INTERVAL = Duration.ofSeconds(20);
  private static final Duration LIST_INTERVAL = Duration.ofSeconds(15);

  @Override
  public List<Row> of(List<Row> rows) {
    return rows.stream().filter(row -> row.kind() == Kind.KUBE).toList();
  }

  @Override
  public void run(
      Contender contender, List<Row> rows, Settings settings, BiConsumer<Row, Sample> results)
      throws IOException, InterruptedException {
    try (Identity identity = Identity.create(settings.directory())) {
      Contender secured = identity.secure(identity.secure(contender, "--"), "--peer-");
      var credentials =
          TlsChannelCredentials.newBuilder()
              .keyManager(identity.certificate(), identity.key())
              .trustManager(identity.certificate())
              .build();
      for (Row row : rows) {
        try (ServerProcess server = ServerProcess.prepare(secured, settings)) {
          server.start();
          try (var load = new KubernetesLoad(server.tlsEndpoints(), credentials, settings.pods())) {
            load.fill();
            var _ = load.run(pace(row, settings.warmSeconds()));
            measure(server, load, row, settings, results);
          }
        }
      }
    }
  }

  private static KubernetesLoad.Pace pace(Row row, double seconds) {
    return new KubernetesLoad.Pace(
        row.size(),
        row.inFlight(),
        Duration.ofMillis((long) (seconds * 1_000)),
        LIST_INTERVAL,
        COMPACTION_INTERVAL);
  }

  private static void measure(
      ServerProcess server,
      KubernetesLoad load,
      Row row,
      Settings settings,
      BiConsumer<Row, Sample> results)
      throws IOException, InterruptedException {
    List<Long> own = List.of(ProcessHandle.current().pid());
    double serverCpu = -ProcessUsage.cpuSeconds(server.pids());
    double ownCpu = -ProcessUsage.cpuSeconds(own);
    KubernetesLoad.Result result = load.run(pace(row, settings.seconds()));
    serverCpu += ProcessUsage.cpuSeconds(server.pids());
    ownCpu += ProcessUsage.cpuSeconds(own);
    results.accept(
        row,
        new Sample(
            result.writes() / result.seconds(),
            result.writeP99Micros(),
            serverCpu * 1e6 / result.writes(),
            ownCpu / result.seconds()));
    results.accept(row.as(Kind.KUBEWRITE), Sample.plain(result.writeP99Micros() / 1_000));
    results.accept(row.as(Kind.KUBEEVENT), Sample.plain(result.eventP99Micros() / 1_000));
    results.accept(row.as(Kind.KUBELIST), Sample.plain(result.listMicros() / 1_000));
    results.accept(row.as(Kind.KUBEMEMORY), Sample.plain(server.residentMegabytes()));
  }
}
