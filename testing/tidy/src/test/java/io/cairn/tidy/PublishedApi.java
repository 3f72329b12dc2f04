// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.JavaFileObject.Kind;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** The classes that other people's programs are compiled against. */
final class PublishedApi {
  /** Every public class in these packages and their subpackages. */
  private static final List<String> PACKAGES =
      List.of(
          "io.cairn.client",
          "io.cairn.conformancetests",
          "io.cairn.junit",
          "io.cairn.simulator.suite",
          "io.cairn.spi");

  /** The subpackages that are not published. */
  private static final List<String> INTERNAL =
      List.of("io.cairn.client.remote.", "io.cairn.conformancetests.internal.");

  /** Single classes, with their nested classes. */
  private static final List<String> CLASSES =
      List.of(
          "io.cairn.apigrpc.GrpcServices",
          "io.cairn.authrbac.RbacPlugin",
          "io.cairn.backendlmdb.LmdbBackend",
          "io.cairn.backendmemory.MemoryBackend",
          "io.cairn.backendrocksdb.RocksDbBackend",
          "io.cairn.backendsqlite.SqliteBackend",
          "io.cairn.distribution.Distribution",
          "io.cairn.distribution.EmbeddedServer",
          "io.cairn.distribution.KeyWatch",
          "io.cairn.distribution.Main",
          "io.cairn.distribution.StartException",
          "io.cairn.distribution.config.ConfigException",
          "io.cairn.networkgrpc.GrpcNetworkPlugin",
          "io.cairn.simulator.parts.Parts",
          "io.cairn.tls.CertificateAuthority",
          "io.cairn.tls.KeyMaterial",
          "io.cairn.tls.PemTlsPlugin",
          "io.cairn.tls.TlsOptions");

  /** Programs name these classes but call none of their methods. */
  private static final List<String> NAMES =
      List.of(
          "io.cairn.apigrpc.GrpcJavaTransportModule",
          "io.cairn.apigrpc.GrpcTransportModule",
          "io.cairn.apihttp.HttpApiModule",
          "io.cairn.archives3.S3ArchiveModule",
          "io.cairn.authrbac.RbacModule",
          "io.cairn.backendlmdb.LmdbBackendModule",
          "io.cairn.backendmemory.MemoryBackendModule",
          "io.cairn.backendrocksdb.RocksDbBackendModule",
          "io.cairn.backendsqlite.SqliteBackendModule",
          "io.cairn.consensuspostgres.PostgresConsensusModule",
          "io.cairn.consensusraft.runtime.RaftConsensusModule",
          "io.cairn.distribution.DropInModule",
          "io.cairn.interceptorratelimit.RateLimitModule",
          "io.cairn.networkgrpc.GrpcPeerNetworkModule",
          "io.cairn.tls.TlsModule");

  /** Dagger generates classes with these names. */
  private static final Pattern GENERATED = Pattern.compile(".*(\\.Dagger|_).*");

  private PublishedApi() {}

  /** The published top-level classes. */
  static List<Class<?>> classes() {
    return Stream.concat(
            PACKAGES.stream().flatMap(PublishedApi::topLevelClasses),
            Stream.concat(CLASSES.stream(), NAMES.stream()).map(PublishedApi::requirePublic))
        .toList();
  }

  /** The published top-level classes, as the rows of a Markdown table: one for each package. */
  static String asTable() {
    Map<String, SortedSet<String>> packages = new TreeMap<>();
    classes()
        .forEach(type ->
            packages
                .computeIfAbsent(type.getPackageName(), _ -> new TreeSet<>())
                .add(
                    "`%s`%s"
                        .formatted(
                            type.getSimpleName(), NAMES.contains(type.getName()) ? "\\*" : "")));
    StringBuilder rows = new StringBuilder();
    packages.forEach(
        (name, types) -> rows.append("| `%s` | %s |\n".formatted(name, String.join(", ", types))));
    return rows.toString();
  }

  private static Stream<Class<?>> topLevelClasses(String packageName) {
    List<String> names = new ArrayList<>();
    try (JavaFileManager files =
        ToolProvider.getSystemJavaCompiler().getStandardFileManager(null, null, null)) {
      for (JavaFileObject file :
          files.list(StandardLocation.CLASS_PATH, packageName, Set.of(Kind.CLASS), true)) {
        names.add(files.inferBinaryName(StandardLocation.CLASS_PATH, file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (names.isEmpty()) {
      throw new IllegalArgumentException("the published package " + packageName + " is missing");
    }
    return names.stream()
        .filter(name -> INTERNAL.stream().noneMatch(name::startsWith))
        .filter(name -> !name.contains("$") && !GENERATED.matcher(name).matches())
        .<Class<?>>map(PublishedApi::load)
        .filter(type -> Modifier.isPublic(type.getModifiers()));
  }

  private static Class<?> requirePublic(String name) {
    Class<?> type = load(name);
    if (!Modifier.isPublic(type.getModifiers())) {
      throw new IllegalArgumentException("the published class " + name + " is not public");
    }
    return type;
  }

  private static Class<?> load(String name) {
    try {
      return Class.forName(name, false, PublishedApi.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException("the published class " + name + " is missing", e);
    }
  }
}
