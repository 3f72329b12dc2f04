// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.GoDuration;
import io.cairn.environment.OptionValues;
import io.cairn.member.MemberSettings.OtherDirectory;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.server.plugins.DropIns;
import io.cairn.server.plugins.Installed;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Merges the command line, the environment and the configuration file by etcd's rules: a file
 * overrides everything else, and setting both a flag and its environment variable is an error.
 */
public final class Configuration implements Settings {
  private static final String FILE = MemberOptions.CONFIG_FILE.name();

  private final OptionTable table;
  private final List<Entry> entries;
  private final Map<String, String> given;
  private final List<Notice> notices;
  private final boolean fromFile;

  private Configuration(
      OptionTable table,
      List<Entry> entries,
      Map<String, String> given,
      List<Notice> notices,
      boolean fromFile) {
    this.table = table;
    this.entries = entries;
    this.given = given;
    this.notices = notices;
    this.fromFile = fromFile;
  }

  /**
   * A message to log once the log is open.
   *
   * @param warning whether it is a warning
   * @param message the message
   * @param field the name of its one field
   * @param value the field's value
   */
  public record Notice(boolean warning, String message, String field, String value) {}

  /** Reads the configuration for the plugins on the class path, without drop-ins. */
  public static Configuration read(List<String> arguments, Map<String, String> environment) {
    Plugins plugins = Plugins.of(Plugins.find(Configuration.class.getClassLoader()));
    return read(arguments, environment, _ -> plugins);
  }

  /**
   * Reads the configuration.
   *
   * @param arguments the command line
   * @param environment the environment variables
   * @param plugins returns the plugins, given the directory of drop-ins if one is configured
   * @throws ConfigException if the configuration is invalid
   * @throws PluginException if a plugin cannot be used
   */
  public static Configuration read(
      List<String> arguments,
      Map<String, String> environment,
      Function<Optional<Path>, Plugins> plugins) {
    // Drop-in plugins declare their own options, so find the drop-in directory before parsing the
    // other options.
    String file = namesVersionFlag(arguments) ? "" : peek(arguments, environment, FILE);
    List<Notice> notices = new ArrayList<>();
    ConfigDocument document =
        file.isEmpty() ? ConfigDocument.EMPTY : ConfigDocument.load(path(FILE, file), notices);
    String directory =
        file.isEmpty()
            ? peek(arguments, environment, DropIns.OPTION)
            : ConfigFile.peek(document, DropIns.OPTION);
    OptionTable table = table(directory, plugins);
    List<Entry> flags = FlagParser.parse(arguments, table);
    Set<String> flagged = Entry.values(flags).keySet();
    boolean fromFile = !file.isEmpty() && !flagged.contains(MemberOptions.VERSION.name());
    Variables variables = new Variables(environment, table, notices);
    ConfigErrors errors = new ConfigErrors();
    List<Entry> entries = new ArrayList<>();
    if (fromFile) {
      notices.add(
          new Notice(
              false,
              "loaded server configuration, other configuration command line flags and environment"
                  + " variables will be ignored if provided",
              "path",
              file));
      entries.addAll(ConfigFile.read(Path.of(file), document, table, notices, errors));
      flags.forEach(flag -> entries.add(flag.with(Entry.Fate.BESIDE_FILE)));
      entries.addAll(variables.besideFile());
    } else {
      entries.addAll(flags);
      entries.addAll(variables.read(flagged, errors));
    }
    Map<String, String> values = Entry.values(entries);
    if (!namesVersionFlag(arguments)) {
      entries.addAll(variables.unknown());
      new ProtectionCheck(table, values, errors).run(entries, notices);
    }
    errors.throwIfAny();
    return new Configuration(table, entries, values, notices, fromFile);
  }

  private static OptionTable table(
      @Nullable String directory, Function<Optional<Path>, Plugins> plugins) {
    return new OptionTable(
        plugins.apply(
            Optional.ofNullable(directory)
                .filter(text -> !text.isEmpty())
                .map(text -> path(DropIns.OPTION, text))));
  }

  private static String peek(List<String> arguments, Map<String, String> environment, String name) {
    return Objects.requireNonNullElse(
        FlagParser.peek(arguments, name),
        environment.getOrDefault(Option.text(name, "").variable(), ""));
  }

  private static Path path(String option, String text) {
    try {
      return Path.of(FlagParser.check(Option.text(option, ""), text, "flag -" + option));
    } catch (InvalidPathException e) {
      throw ConfigException.syntax(
          "the value for flag -" + option + " is not a path: " + e.getReason());
    }
  }

  /** Returns the plugins whose options are part of this configuration. */
  public Plugins plugins() {
    return table.plugins();
  }

  /** The options of the server and of its plugins that the members compare. */
  public List<Option> comparedOptions() {
    return table.all().stream().filter(Option::compared).toList();
  }

  /** Returns a copy in which an option has {@code value}, unless the operator has set it. */
  public Configuration withDefault(String name, String value) {
    Map<String, String> values = new LinkedHashMap<>(given);
    values.putIfAbsent(name, value);
    return new Configuration(table, entries, values, notices, fromFile);
  }

  /**
   * Returns the text of {@code --help}. All arguments are ignored except the option that sets the
   * drop-in plugin directory.
   */
  public static String help(
      List<String> arguments,
      Map<String, String> environment,
      Function<Optional<Path>, Plugins> plugins) {
    return Help.complete(table(peek(arguments, environment, DropIns.OPTION), plugins));
  }

  /** Returns the command line with secrets redacted. */
  public List<String> withoutSecrets(List<String> arguments) {
    return Secrets.shown(arguments, table);
  }

  /** Whether an unparsed command line asks for the version. */
  public static boolean namesVersionFlag(List<String> arguments) {
    return arguments.stream().anyMatch(flag -> flag.matches("--?version(=true)?"));
  }

  /** Whether {@code --version} was given. */
  public boolean asksForVersion() {
    return MemberOptions.VERSION.of(this);
  }

  /** Messages about the sources of the configuration, and about options that have no effect. */
  public List<Notice> notices() {
    List<Notice> all = new ArrayList<>(notices);
    ignoredByReason()
        .forEach((reason, options) ->
            all.add(
                new Notice(true, "options without effect: " + reason, "options", shown(options))));
    return List.copyOf(all);
  }

  @Override
  public void warn(String message, String field, String value) {
    Notice warning = new Notice(true, message, field, hide(value));
    if (!notices.contains(warning)) {
      notices.add(warning);
    }
  }

  /**
   * Validates all options and returns the typed configuration.
   *
   * @throws ConfigException naming the option that is invalid or not available
   */
  public ServerConfig resolve() {
    ConfigErrors errors = new ConfigErrors();
    var resolved = new IdentityHashMap<Setting<?>, Object>();
    for (OptionSection section : table.sections()) {
      section.settings().forEach(each -> errors.check(() -> resolved.put(each, each.of(this))));
    }
    errors.check(() -> ArchiveSettings.of(this)); // This check needs the plugins.
    plugins().all().forEach(plugin -> errors.check(() -> check(plugin)));
    try {
      errors.throwIfAny();
      return new ServerConfig(this, resolved);
    } catch (ConfigException e) {
      throw e.filtered(this::hide);
    }
  }

  private String hide(String message) {
    return Secrets.hide(message, given, table);
  }

  private void check(Installed plugin) {
    try {
      plugin.plugin().check(this);
    } catch (ConfigException | IllegalArgumentException e) {
      throw e;
    } catch (RuntimeException | LinkageError e) {
      throw new PluginException(plugin + " cannot check its options", e);
    }
  }

  @Override
  public boolean isDeclared(String name) {
    return table.find(name) != null;
  }

  @Override
  public Path dataDirectory() {
    return MemberOptions.DATA_DIR
        .of(this)
        .orElseGet(() -> Path.of(MemberOptions.NAME.of(this) + ".etcd"));
  }

  /**
   * Returns the data directories that the operator may have meant, because a setting that is
   * ignored, misspelled or has a comment names them.
   */
  public List<OtherDirectory> otherDataDirectories() {
    return OtherDirectories.of(entries, this);
  }

  /** Returns the options that are set and add a way to log in. */
  public List<String> loginOptions() {
    return table.all().stream()
        .filter(option -> option.protection().filter(Protection::isLogin).isPresent())
        .filter(option -> !text(option.name()).equals(option.defaultValue()))
        .map(Option::name)
        .toList();
  }

  @Override
  public List<ListenAddress> addresses(String name) {
    return text(name).isEmpty() ? List.of() : UrlList.addresses(name, text(name));
  }

  /** Whether the server or a plugin listens on any URL with TLS. */
  public boolean acceptsTls() {
    return table.all().stream()
        .filter(option -> option.type() == Option.Type.URLS && option.name().contains("listen"))
        .flatMap(option -> words(option.name()).stream())
        .anyMatch(url -> UrlList.scheme(url.toLowerCase(Locale.ROOT)).endsWith("s"));
  }

  @Override
  public boolean isFromFile() {
    return fromFile;
  }

  @Override
  public boolean isGiven(String name) {
    return given.containsKey(name);
  }

  @Override
  public String text(String name) {
    Option option = table.find(name);
    if (option == null) {
      throw new IllegalArgumentException("there is no option '" + name + "'");
    }
    return OptionValues.orDefault(option, given.get(name));
  }

  @Override
  public long parseNanos(String duration) {
    return GoDuration.parse(duration);
  }

  /** Returns the options that are set but have no effect, grouped by reason. */
  private Map<String, List<Option>> ignoredByReason() {
    Map<String, List<Option>> groups = new LinkedHashMap<>();
    for (Option option : table.all()) {
      if (!option.ignoredBecause().isEmpty()
          && !text(option.name()).equals(option.defaultValue())) {
        groups.computeIfAbsent(option.ignoredBecause(), _ -> new ArrayList<>()).add(option);
      }
    }
    return groups;
  }

  private String shown(List<Option> options) {
    return options.stream()
        .map(option ->
            "--" + option.name() + "=" + Secrets.shown(option, text(option.name()), table))
        .collect(Collectors.joining(", "));
  }
}
