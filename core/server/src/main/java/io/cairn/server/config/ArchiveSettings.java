// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.archive.archiver.ArchiveOptions;
import io.cairn.archive.format.ArchiveKeys;
import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.DirectoryStore;
import io.cairn.internal.SecretFile;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.plugins.Installed;
import io.cairn.spi.archive.ArchivePlugin;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Protection;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The options of the continuous backup, which the server and {@code cairnutl} share. */
public final class ArchiveSettings {
  static final OptionSection SECTION = new OptionSection("Continuous backup");

  static final Flag<String> URL =
      SECTION.protecting(
          SECTION.text(
              "archive-url",
              "",
              "Archive of all revisions: file:///directory or s3://bucket/prefix."));
  static final Flag<Optional<Path>> KEY_FILE =
      SECTION.protecting(
          Protection.REPLACEABLE
              .onlyWith(URL.name())
              .alsoCalled(
                  "ARCHIVE_KEY_FILE",
                  "archive-key",
                  "archive-keys",
                  "archive-key-path",
                  "archive-encrypt",
                  "archive-encryption",
                  "archive-encryption-key",
                  "archive-encryption-key-file",
                  "backup-key",
                  "backup-key-file",
                  "backup-encryption",
                  "backup-encryption-key",
                  "backup-encryption-key-file",
                  "backup-encryption-secret"),
          SECTION.path(
              "archive-key-file",
              "File of encryption keys, one per line; the first is used for writing."));
  private static final Flag<Long> RETENTION =
      SECTION.protecting(
          Protection.REPLACEABLE.onlyWith(URL.name()),
          SECTION.nanos(
              "archive-retention",
              "72h",
              "How long revisions stay restorable; 0 keeps them forever."));
  private static final Flag<Long> INTERVAL =
      SECTION.nanos("archive-interval", "500ms", "Time between uploads of changes.");
  private static final Flag<Boolean> MERGE =
      SECTION.bool(
          "archive-merge",
          true,
          "Merge old changes into fewer objects; by default off if the retention is 0.");
  private static final Flag<Boolean> ACCEPT_KEY_LOSS =
      SECTION.bool(
          "archive-accept-key-loss",
          false,
          "Continue an encrypted archive without its key: with another key, or unencrypted.");

  private static final String FILE = "file";

  /**
   * The minimum retention period. A smaller value almost certainly means that the operator used the
   * wrong unit. Accepting such a value would delete the backup.
   */
  private static final long RETENTION_NANOS_MIN = TimeUnit.HOURS.toNanos(1);

  private static final long INTERVAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long INTERVAL_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  private final Configuration values;
  private final URI url;

  private ArchiveSettings(Configuration values, URI url) {
    this.values = values;
    this.url = url;
  }

  /**
   * Returns the archive options. Command-line tools also read these options from the environment.
   */
  public static List<Option> options() {
    return SECTION.options();
  }

  /**
   * Validates the options and returns the settings. The result is empty if no archive is
   * configured.
   *
   * @throws ConfigException if an option is invalid
   */
  public static Optional<ArchiveSettings> of(Configuration values) {
    if (URL.of(values).isEmpty()) {
      for (Option option : options()) {
        if (values.isGiven(option.name()) && !values.text(option.name()).isEmpty()) {
          throw ConfigException.invalid("--" + option.name() + " has no effect without " + URL);
        }
      }
      return Optional.empty();
    }
    if (RETENTION.of(values) != 0 && RETENTION.of(values) < RETENTION_NANOS_MIN) {
      throw ConfigException.invalid(RETENTION + " must be at least 1h, or 0 to keep everything");
    }
    if (INTERVAL.of(values) < INTERVAL_NANOS_MIN || INTERVAL.of(values) > INTERVAL_NANOS_MAX) {
      throw ConfigException.invalid(INTERVAL + " must be between 100ms and 10m");
    }
    ArchiveSettings settings = new ArchiveSettings(values, parse(URL.of(values)));
    if (!settings.url.getScheme().equals(FILE) && settings.findPlugin().isEmpty()) {
      throw ConfigException.invalid(
          "%s: this distribution has no archive plugin for '%s:'; the schemes are %s"
              .formatted(
                  URL,
                  settings.url.getScheme(),
                  Stream.concat(
                          Stream.of(FILE),
                          values.plugins().all(PluginDescriptor.Kind.ARCHIVE).stream()
                              .map(Installed::name))
                      .toList()));
    }
    return Optional.of(settings);
  }

  /** The URL, which holds no credentials. */
  public URI url() {
    return url;
  }

  /** When the leader uploads, merges and deletes. */
  public ArchiveOptions.Policy policy() {
    return new ArchiveOptions.Policy(
        TimeUnit.NANOSECONDS.toMillis(RETENTION.of(values)),
        TimeUnit.NANOSECONDS.toMillis(INTERVAL.of(values)),
        merges() ? ArchiveOptions.Policy.MERGE_MILLIS : 0,
        ACCEPT_KEY_LOSS.of(values));
  }

  /** Merging deletes objects, whereas a retention of 0 promises that nothing is deleted. */
  private boolean merges() {
    return MERGE.isGiven(values) ? MERGE.of(values) : RETENTION.of(values) != 0;
  }

  /**
   * Returns the plugin that handles the archive URL's scheme. An archive in a local directory needs
   * no plugin.
   */
  public Optional<Installed> findPlugin() {
    return values.plugins().all(PluginDescriptor.Kind.ARCHIVE).stream()
        .filter(plugin -> plugin.name().equals(url.getScheme()))
        .findFirst();
  }

  /** Creates the object store, without contacting it. */
  public ObjectStore open(PluginContext context) {
    return findPlugin()
        .map(plugin -> ((ArchivePlugin) plugin.plugin()).open(url, context))
        .orElseGet(() -> new DirectoryStore(Path.of(url.getPath())));
  }

  /** Reads the key file, if there is one. */
  public ArchiveKeys readKeys() throws IOException {
    Optional<Path> file = KEY_FILE.of(values);
    if (file.isEmpty()) {
      return ArchiveKeys.NONE;
    }
    try {
      return ArchiveKeys.parse(SecretFile.read(file.get()).bytes());
    } catch (IOException e) {
      // The path is left out, because it may be the key itself.
      throw new IOException("cannot read " + KEY_FILE + ": " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new IOException("%s '%s': %s".formatted(KEY_FILE, file.get(), e.getMessage()), e);
    }
  }

  /** Parses the URL. Errors do not quote it, because it may contain a password. */
  private static URI parse(String text) {
    URI url;
    try {
      url =
          text.startsWith("/")
              ? new URI(FILE, "", text, null, null)
              : new URI(text.replace(" ", "%20"));
    } catch (URISyntaxException e) {
      throw invalidUrl("is not a URL (" + e.getReason() + ")");
    }
    if (url.getScheme() == null || url.isOpaque()) {
      throw invalidUrl("is neither a URL nor an absolute path");
    }
    if (String.valueOf(url.getRawAuthority()).matches(".*@.*")
        || url.getRawQuery() != null
        || url.getRawFragment() != null) {
      throw invalidUrl(
          "must not contain credentials, '?' or '#'; use the options of the archive plugin"
              + " instead");
    }
    if (url.getScheme().equals(FILE) && url.getRawAuthority() != null) {
      throw invalidUrl("needs an absolute path after 'file://'");
    }
    return url;
  }

  private static ConfigException invalidUrl(String problem) {
    return ConfigException.invalid(
        URL + " " + problem + "; write file:///directory or s3://bucket/prefix");
  }
}
