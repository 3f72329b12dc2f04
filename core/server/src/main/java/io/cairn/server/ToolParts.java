// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.operations.BackendSource;
import io.cairn.operations.OfflineLog;
import io.cairn.operations.ToolException;
import io.cairn.server.config.ArchiveSettings;
import io.cairn.server.config.Configuration;
import io.cairn.server.container.Container;
import io.cairn.server.plugins.BackendStack;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.Installed;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.plugin.TlsPlugin;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.tls.TlsProvider;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The plugins of {@code cairnutl}. They read their options from the environment. */
public final class ToolParts implements BackendSource {
  /** The kinds of plugins whose options are read by the server but not by the tools. */
  private static final Set<Kind> UNUSED =
      Set.of(
          Kind.AUTH,
          Kind.TLS,
          Kind.TRANSPORT,
          Kind.LOGIN,
          Kind.EXTENSION,
          Kind.INTERCEPTOR,
          Kind.ROUTE);

  private final Function<Optional<Path>, Plugins> plugins;
  private final Map<String, String> environment;

  public ToolParts(Function<Optional<Path>, Plugins> plugins, Map<String, String> environment) {
    this.plugins = plugins;
    this.environment = environment;
  }

  /**
   * Returns the parts of a tool that runs inside a member, with that member's plugins and options.
   */
  static ToolParts of(Configuration member) {
    Map<String, String> variables = new HashMap<>();
    inheritedOptions(member.plugins())
        .filter(option -> member.isGiven(option.name()))
        .forEach(option -> variables.put(option.variable(), member.text(option.name())));
    return new ToolParts(_ -> member.plugins(), variables);
  }

  /**
   * Reads the server's flags. Only archive and plugin options are also read from the environment.
   * Other variables are ignored, because a tool often inherits variables that were meant for a
   * differently configured server.
   */
  Configuration configure(List<String> flags, Optional<Path> pluginsDir) throws ToolException {
    try {
      Plugins installed = plugins.apply(pluginsDir);
      Map<String, String> variables = new HashMap<>(environment);
      variables
          .keySet()
          .retainAll(
              inheritedOptions(installed)
                  // A flag overrides its environment variable here, whereas the server reports an
                  // error if both are set.
                  .filter(option ->
                      flags.stream().noneMatch(flag -> flag.startsWith("--" + option.name() + "=")))
                  .map(Option::variable)
                  .toList());
      return Configuration.read(flags, variables, _ -> installed);
    } catch (PluginException | ConfigException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  Optional<Container> findContainer() {
    return Container.find(environment);
  }

  private static Stream<Option> inheritedOptions(Plugins installed) {
    return Stream.concat(
        ArchiveSettings.options().stream(),
        installed.all().stream()
            .filter(plugin -> !UNUSED.contains(plugin.kind()))
            .flatMap(plugin -> plugin.options().stream()));
  }

  @Override
  public StorageBackend require(String name, Optional<Path> pluginsDir) throws ToolException {
    Configuration settings = configure(List.of(), pluginsDir);
    try {
      BackendStack stack = BackendStack.of(settings.plugins(), name);
      return stack.decorate(
          ((StorageBackend) stack.backend().plugin()).configure(contextOf(settings)),
          decorator -> ((StorageDecorator) decorator.plugin()).configure(contextOf(settings)));
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  @Override
  public OfflineLog log(String consensus, Optional<Path> pluginsDir) throws ToolException {
    Configuration settings = configure(List.of(), pluginsDir);
    Plugins installed = settings.plugins();
    try {
      return new OfflineLog(
          (ConsensusPlugin) installed.choose(Choice.CONSENSUS, consensus).plugin(),
          installed.all(Kind.AUTH).stream().map(each -> (AccessPlugin) each.plugin()).findFirst(),
          settings);
    } catch (PluginException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  @Override
  public Archive openArchive(List<String> flags, Optional<Path> pluginsDir) throws ToolException {
    Configuration settings = configure(flags, pluginsDir);
    try {
      ArchiveSettings archive =
          ArchiveSettings.of(settings)
              .orElseThrow(() -> new ToolException("required flag(s) \"archive-url\" not set"));
      ArchiveKeys keys = archive.readKeys();
      PluginContext context =
          archive
              .findPlugin()
              .map(_ -> contextWithTls(settings))
              .orElseGet(() -> contextOf(settings));
      return new Archive(archive.url().toString(), archive.open(context), keys);
    } catch (IOException | ConfigException | IllegalArgumentException | IllegalStateException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  /**
   * Returns a context that includes the TLS provider, so that a tool verifies the archive server in
   * the same way as a member does.
   */
  private static PluginContext contextWithTls(Configuration settings) {
    PluginContext basic = contextOf(settings);
    // The scheduler starts no thread until it is used.
    ThreadLanes lanes =
        new ThreadLanes((what, cause) -> {
          throw new IllegalStateException(what, cause);
        });
    TlsProvider tls =
        settings.plugins().all(Kind.TLS).stream()
            .map(each ->
                ((TlsPlugin) each.plugin())
                    .create(PluginContext.of(settings, basic.log(), basic.time(), lanes)))
            .findFirst()
            .orElse(TlsProvider.NONE);
    return PluginContext.of(settings, basic.log(), basic.time(), tls);
  }

  private static PluginContext contextOf(Configuration settings) {
    EventLog log =
        new JsonEventLog(
            List.of(new FileOutputStream(FileDescriptor.err)),
            EventLog.Level.WARN,
            JsonEventLog.Form.CONSOLE);
    return PluginContext.of(settings, log, new SystemTime());
  }

  @Override
  public List<Listed> plugins(Optional<Path> pluginsDir) throws ToolException {
    Plugins installed = configure(List.of(), pluginsDir).plugins();
    List<Installed> defaults =
        Stream.of(Choice.values()).flatMap(choice -> installed.standard(choice).stream()).toList();
    // Each build of a distribution lists its plugins, and so fails here. If a whole kind is
    // missing, the build needs the list to say that.
    List<String> unknown = installed.findUnknownDefaults();
    if (!unknown.isEmpty() && defaults.size() == Choice.values().length) {
      throw new ToolException(
          ("the distribution's defaults() names %s, but it has no such plugin; add its module to"
                  + " the distribution's @Component, or correct the name")
              .formatted(unknown));
    }
    return installed.all().stream()
        .map(each -> new Listed(each.entry(), each.options(), defaults.contains(each)))
        .toList();
  }
}
