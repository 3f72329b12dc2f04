// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.distribution.config.ConfigException;
import io.cairn.server.config.Configuration;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.DropIns;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.storage.StorageBackend;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the loading of third-party jars, including every error that must name the jar. */
@Tag("slow")
final class DropInsTest {
  private static final String VERSION = "PluginDescriptor.SPI_VERSION";

  @TempDir Path temporary;

  @Test
  void backendIsChosenByItsNameAndDoesNotChangeTheDefault() throws Exception {
    plugin(
        "clay",
        VERSION,
        """
        static {
          try {
            Class.forName("io.cairn.server.Server");
            throw new IllegalStateException("sees the server");
          } catch (ClassNotFoundException e) {
            // as it should be
          }
        }
        public boolean isPreferred() { return true; }
        """);
    Files.writeString(temporary.resolve("plugins/._clay.jar"), "attributes from macOS");
    Path library = Files.createDirectories(temporary.resolve("library"));
    Files.writeString(library.resolve("data"), "no plugin");
    pack(library, temporary.resolve("plugins/library.jar"));

    Plugins plugins = read().plugins();

    assertThat(plugins.choose(Choice.BACKEND, "clay").entry().source()).isEqualTo("clay.jar");
    assertThat(plugins.choose(Choice.BACKEND, "").name()).isEqualTo("memory");
    assertThat(plugins.libraries()).containsExactly(temporary.resolve("plugins/library.jar"));
    assertThatThrownBy(() -> plugins.choose(Choice.BACKEND, "sand"))
        .hasMessageContainingAll("'sand'", "[clay, memory]");
  }

  @Test
  void optionIsAFlagAVariableAKeyAndAnEntryOfTheHelp() throws Exception {
    plugin("clay", VERSION, option("clay-glaze"));
    String directory = temporary.resolve("plugins").toString();
    Path file =
        Files.writeString(
            temporary.resolve("cairn.yml"), "clay-glaze: red\nplugins-dir: " + directory);

    Configuration fromVariables =
        configure(List.of(), Map.of("ETCD_CLAY_GLAZE", "green", "ETCD_PLUGINS_DIR", directory));

    assertThat(read("--clay-glaze", "blue").text("clay-glaze")).isEqualTo("blue");
    assertThat(fromVariables.text("clay-glaze")).isEqualTo("green");
    assertThat(fromVariables.notices().toString()).contains("CLAY_GLAZE").doesNotContain("green");
    assertThat(configure(List.of("--config-file", file.toString()), Map.of()).text("clay-glaze"))
        .isEqualTo("red");
    assertThat(
            Configuration.help(List.of("--plugins-dir", directory), Map.of(), DropInsTest::plugins))
        .contains(
            "Plugin 'clay' (of clay):\n  --clay-glaze ''", "The storage backend: clay, memory.")
        .doesNotContain("--cert-file");
    assertThatThrownBy(() -> read("--clay-glase=blue"))
        .hasMessageContaining("did you mean --clay-glaze?");
    assertThat(fromVariables.notices().toString())
        .contains("ETCD_CLAY_GLAZE")
        .doesNotContain("green");
    assertThat(read().withoutSecrets(List.of("-clay-glaze", "blue", "--clay-glaze=blue")))
        .containsExactly("-clay-glaze", "***", "--clay-glaze=***");
  }

  @Test
  void protectingOptionIsAppliedOrStopsTheStart() throws Exception {
    plugin("clay", VERSION, option("clay-key-file").replace("asSecret", "protecting"));
    Path file = temporary.resolve("cairn.yml");
    String directory = "plugins-dir: " + temporary.resolve("plugins") + "\n";
    List<String> withFile = List.of("--config-file=" + file);
    List<String> withoutFile = List.of("--plugins-dir=" + temporary.resolve("plugins"));

    assertThat(read("--clay-key-file=k").text("clay-key-file")).isEqualTo("k");
    assertLost(withoutFile, Map.of("ETCD_CLAY_KEYFILE", "k"));
    assertLost(withoutFile, Map.of("ETCD_CLAY_KEY_FILE", ""));
    assertLost(withoutFile, Map.of("ETCD_CLAY_KEY_FILE", "k # new"));
    assertThatThrownBy(() -> read("--clay-key-file=k", "--clay-key-file="))
        .hasMessageContaining("'clay-key-file'");
    for (String keys :
        List.of(
            "clay-key-flie: k", "clay: {key-file: k}", "clay-key-file:", "---\nclay-key-file: k")) {
      Files.writeString(file, directory + keys);
      assertLost(withFile, Map.of());
    }
    for (String keys : List.of("", "clay-key-file: other")) {
      Files.writeString(file, directory + keys);
      assertLost(withFile, Map.of("ETCD_CLAY_KEY_FILE", "k"));
    }
    assertThat(configure(withFile, Map.of("ETCD_CLAY_KEY_FILE", "other")).text("clay-key-file"))
        .isEqualTo("other");
  }

  private static void assertLost(List<String> flags, Map<String, String> environment) {
    assertThatThrownBy(() -> configure(flags, environment))
        .isInstanceOf(ConfigException.class)
        .hasMessageFindingMatch("'clay-key-file'|ETCD_CLAY_KEY_FILE");
  }

  @Test
  void protectionThatDependsOnAnUnknownOptionIsRefused() throws Exception {
    String protecting = "protecting(io.cairn.spi.plugin.Protection.STRICT.onlyWith(\"kiln\"))";
    plugin("clay", VERSION, option("clay-key-file").replace("asSecret()", protecting));

    assertRefused("'kiln', which does not exist");
  }

  @Test
  void protectionOfAnAbsentPluginIsRefused() {
    assertThatThrownBy(() -> configure(List.of(), Map.of("ETCD_OIDC_ISSUER_URL", "https://a.test")))
        .hasMessageContainingAll("ETCD_OIDC_ISSUER_URL", "plugin 'rbac'");
    assertThat(
            configure(List.of(), Map.of("ETCD_CERT_FILE", "", "ETCD_AUTO_TLS", "false")).notices())
        .hasSize(2);
  }

  @Test
  void anotherVersionOfTheInterfaceIsRefused() throws Exception {
    plugin("clay", "7", "");

    assertRefused("was built for version 7 of the plugin interface, but this server has version 1");
  }

  @Test
  void takenNameIsRefused() throws Exception {
    plugin("memory", VERSION, "");

    assertRefused("has the same name as the plugin 'memory'");
  }

  @Test
  void takenOptionIsRefused() throws Exception {
    plugin("clay", VERSION, option("data-dir"));

    assertRefused(
        "declares the option --data-dir, which belongs to the server; give it a name that begins"
            + " with 'plugin-clay-'");
  }

  @Test
  void constructorThatThrowsIsRefused() throws Exception {
    plugin("clay", VERSION, "{ if (true) throw new Error(\"no\\nkiln\"); }");

    assertRefused("java.lang.Error: no kiln");
  }

  @Test
  void jarWithoutItsServiceFileOrDamagedIsRefused() throws Exception {
    plugin("clay", VERSION, "");
    Path services = temporary.resolve("classes/META-INF/services");
    Files.delete(services.resolve(StorageBackend.class.getName()));
    pack(temporary.resolve("classes"), temporary.resolve("plugins/clay.jar"));
    assertRefused("META-INF/services/io.cairn.spi.plugin.Plugin");

    Files.writeString(temporary.resolve("plugins/clay.jar"), "<html>Not Found</html>");
    assertRefused("cannot be loaded");
  }

  @Test
  void missingDirectoryIsRefusedOnlyIfItIsNamed() {
    assertThatThrownBy(this::read).hasMessageContaining("cannot read the plugin directory");
    assertThat(configure(List.of(), Map.of()).plugins().all()).hasSize(2);
  }

  @Test
  void optionOfAnAbsentPluginNamesThatPlugin() throws IOException {
    Path file = Files.writeString(temporary.resolve("cairn.yml"), "listen-metrics-urls: ''");

    assertThatThrownBy(() -> configure(List.of("--listen-metrics-urls="), Map.of()))
        .hasMessageContaining("plugin 'http'");
    assertThat(configure(List.of(), Map.of("ETCD_LISTEN_METRICS_URLS", "x")).notices().toString())
        .contains("plugin 'http'");
    assertThat(configure(List.of("--config-file=" + file), Map.of()).notices().toString())
        .contains("plugin 'http'");
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(this::read)
        .isInstanceOf(PluginException.class)
        .hasMessageContaining(reason)
        .hasMessageContaining("clay.jar")
        .hasMessageNotContaining("\n");
  }

  private static String option(String name) {
    return """
    public List<io.cairn.spi.plugin.Option> options() {
      return List.of(io.cairn.spi.plugin.Option.text("%s", "The glaze.").asSecret());
    }
    """
        .formatted(name);
  }

  private static Plugins plugins(Optional<Path> directory) {
    return Plugins.of(List.of(new MemoryBackend(), new DropIns())).withDropIns(directory);
  }

  private static Configuration configure(List<String> flags, Map<String, String> environment) {
    return Configuration.read(flags, environment, DropInsTest::plugins);
  }

  private Configuration read(String... flags) {
    return configure(
        Stream.concat(Stream.of("--plugins-dir=" + temporary.resolve("plugins")), Stream.of(flags))
            .toList(),
        Map.of());
  }

  /** Compiles a backend called {@code Clay} and puts it into the directory as a jar. */
  private void plugin(String name, String version, String more) throws IOException {
    Path source = temporary.resolve("Clay.java");
    Files.writeString(
        source,
        """
        import io.cairn.spi.plugin.PluginDescriptor;
        import io.cairn.spi.storage.*;
        import java.util.List;

        public final class Clay implements StorageBackend {
          %s
          @Override
          public PluginDescriptor descriptor() {
            return new PluginDescriptor(
                "%s", PluginDescriptor.Kind.STORAGE, %s, "of clay", List.of());
          }

          @Override
          public StorageEngine open(StorageOptions options) {
            throw new UnsupportedOperationException("clay must not be opened");
          }
        }
        """
            .formatted(more, name, version));
    Path classes = temporary.resolve("classes");
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said);
    int result =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(
                out,
                out,
                "-proc:none",
                "-d",
                classes.toString(),
                "-cp",
                System.getProperty("java.class.path"),
                source.toString());
    assertThat(result).as(said.toString()).isZero();
    Path services = Files.createDirectories(classes.resolve("META-INF/services"));
    Files.writeString(services.resolve(StorageBackend.class.getName()), "Clay\n");
    Path folder = Files.createDirectories(temporary.resolve("plugins"));
    pack(classes, folder.resolve("clay.jar"));
  }

  private static void pack(Path classes, Path jar) throws IOException {
    List<Path> files;
    try (Stream<Path> walk = Files.walk(classes)) {
      files = walk.filter(Files::isRegularFile).sorted().toList();
    }
    try (OutputStream out = Files.newOutputStream(jar);
        ZipOutputStream zip = new ZipOutputStream(out)) {
      for (Path file : files) {
        zip.putNextEntry(new ZipEntry(classes.relativize(file).toString()));
        zip.write(Files.readAllBytes(file));
        zip.closeEntry();
      }
    }
  }
}
