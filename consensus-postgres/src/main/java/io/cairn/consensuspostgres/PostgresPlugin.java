// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres;

import io.cairn.consensuspostgres.engine.JournalConsensus;
import io.cairn.consensuspostgres.engine.JournalOpening;
import io.cairn.consensuspostgres.engine.SeenFile;
import io.cairn.consensuspostgres.jdbc.Database;
import io.cairn.consensuspostgres.jdbc.DatabaseUrl;
import io.cairn.consensuspostgres.jdbc.PostgresJournal;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.SeedableLogPlugin;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Consensus based on PostgreSQL, with the log in a schema that all members share. */
public final class PostgresPlugin implements SeedableLogPlugin {
  private static final String NAME = "postgres";
  private static final String URL = "postgres-url";
  private static final String SCHEMA = "postgres-schema";
  private static final String PASSWORD_FILE = "postgres-password-file";
  private static final String ASYNC = "postgres-allow-async-standbys";
  private static final String KEEP_REVISION = "postgres-keep-revision";

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        NAME,
        PluginDescriptor.Kind.CONSENSUS,
        PluginDescriptor.SPI_VERSION,
        "PostgreSQL stores the log; no majority of members is needed");
  }

  @Override
  public List<Option> options() {
    return List.of(
        Option.text(
                URL,
                "The database that stores the log, as"
                    + " postgresql://user@host:port,host:port/database.")
            .asSecret(),
        Option.of(SCHEMA, Option.Type.TEXT, "cairn", "The schema of this store in the database.")
            .protecting(Protection.REPLACEABLE.onlyWith(URL)),
        Option.text(
            PASSWORD_FILE, "A file with the database password; otherwise PGPASSWORD applies."),
        Option.flag(
            ASYNC, "Accept asynchronous standbys, whose promotion can lose acknowledged writes."),
        Option.flag(
            KEEP_REVISION,
            "For one start after a move of the database that has lost no commit: keep the revision"
                + " and the history."));
  }

  @Override
  public void check(Settings settings) {
    if (settings.text("consensus").equals(NAME)) {
      for (String parameter : database(settings, TlsProvider.NONE).url().ignored()) {
        settings.warn("database connection parameter has no effect", "parameter", parameter);
      }
      if (settings.isTrue(KEEP_REVISION)) {
        settings.warn(
            "remove this option after the start, or a later restore of the database uses revisions"
                + " again",
            "option",
            "--" + KEEP_REVISION);
      }
    } else if (!settings.text(URL).isEmpty()) {
      // Other consensus engines would silently ignore the URL, and the member would not keep its
      // log in the database. Report an error instead.
      throw new IllegalArgumentException("--postgres-url needs --consensus postgres");
    }
  }

  @Override
  public long openCluster(PluginContext context, CompletableFuture<?> stopRequested) {
    return await(context, stopRequested, opening -> opening.open(stopRequested));
  }

  @Override
  public OptionalLong findCluster(PluginContext context, CompletableFuture<?> stopRequested) {
    return await(context, stopRequested, opening -> opening.find(stopRequested));
  }

  @Override
  public Optional<Seen> findSeen(Disk disk) throws IOException {
    return SeenFile.find(disk);
  }

  @Override
  public void detach(Disk disk, Seen seed) throws IOException {
    SeenFile.reset(disk, seed);
  }

  private static <T> T await(
      PluginContext context,
      CompletableFuture<?> stopRequested,
      Function<JournalOpening, CompletableFuture<T>> query) {
    Rng rng = context.get(Rng.class);
    try (Journal journal = journal(context)) {
      CompletableFuture<T> cluster =
          query.apply(new JournalOpening(journal, context.scheduler(), context.log(), rng));
      var _ = CompletableFuture.anyOf(cluster, stopRequested).join();
      if (!cluster.isDone()) {
        throw new ConsensusException(ConsensusException.Kind.STOPPED, "a stop was requested");
      }
      return cluster.join();
    }
  }

  @Override
  public SharedLogConsensus create(PluginContext context, ConsensusOptions options) {
    return new JournalConsensus(
        options,
        JournalConsensus.SEGMENT_BYTES_MIN,
        context.settings().isTrue("accept-data-loss"),
        context.settings().isTrue(KEEP_REVISION),
        journal(context),
        new JournalConsensus.Environment(
            context.get(Disk.class),
            context.scheduler(),
            context.time(),
            context.get(Rng.class),
            context.log(),
            context.get(ProcessExit.class),
            context.get(PeerNetwork.class)));
  }

  private static Journal journal(PluginContext context) {
    TlsProvider tls = context.find(TlsProvider.class).orElse(TlsProvider.NONE);
    return new PostgresJournal(
        database(context.settings(), tls), context.scheduler(), context.time(), context.log());
  }

  private static Database database(Settings settings, TlsProvider tls) {
    if (settings.text(URL).isEmpty()) {
      throw new IllegalArgumentException(
          "--consensus postgres needs --postgres-url, such as"
              + " postgresql://cairn@db.example.com/cairn");
    }
    String option = URL;
    try {
      DatabaseUrl url = DatabaseUrl.parse(settings.text(URL), System.getenv());
      option = SCHEMA;
      return new Database(
          url,
          settings.text(SCHEMA),
          settings.path(PASSWORD_FILE),
          Optional.ofNullable(System.getenv("PGPASSWORD")),
          settings.isTrue(ASYNC),
          tls);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("invalid --" + option + ": " + e.getMessage(), e);
    }
  }
}
