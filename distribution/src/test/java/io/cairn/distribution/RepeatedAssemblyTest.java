// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The training run of the server takes most of a build, so it is repeated only if a file has
 * changed. Here a script stands for the server, and counts its runs.
 */
final class RepeatedAssemblyTest {
  private static final List<String> SCRIPTS =
      List.of(
          "bin/cairn-local-cluster",
          "bin/cairnutl",
          "install.sh",
          "share/container/etcd",
          "share/debian/build-package");

  private static final String SERVER =
      """
      #!/bin/sh
      for option in $CAIRN_JAVA_OPTIONS; do
        case $option in -XX:AOTCacheOutput=*) echo cache >"${option#*=}" ;; esac
      done
      echo run >>"${0%/home/*}/runs"
      """;

  @TempDir Path folder;

  /** Has a method that the assembly replaces, as most jars of the server do. */
  private record Changed(int number) {}

  @BeforeEach
  void makeHome() throws Exception {
    for (String script : SCRIPTS) {
      write("home/" + script, "");
    }
    write("home/bin/cairn", SERVER);
    write(
        "home/runtime/release",
        "JAVA_VERSION=\"%s\" java.se jdk.management jdk.naming.dns jdk.net jdk.unsupported"
            .formatted(System.getProperty("java.version")));
    Files.createDirectories(folder.resolve("training"));
    copyJars("content", Instant.EPOCH);
  }

  @Test
  void jarsThatWereCopiedAgainNeedNoOtherTraining() throws Exception {
    Method assemble = assemble();

    run(assemble);
    copyJars("content", Instant.EPOCH.plusSeconds(60));
    run(assemble);
    assertThat(folder.resolve("runs")).hasContent("run");

    copyJars("another", Instant.EPOCH.plusSeconds(60));
    run(assemble);
    assertThat(folder.resolve("runs")).hasContent("run\nrun");
  }

  private Method assemble() throws Exception {
    Path classes = Files.createDirectories(folder.resolve("classes"));
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-d",
                classes.toString(),
                "src/assembly/Assemble.java",
                "src/assembly/StaticCalls.java");
    assertThat(result).isZero();
    ClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()});
    Method main = loader.loadClass("Assemble").getMethod("main", String[].class);
    main.setAccessible(true);
    return main;
  }

  private void run(Method assemble) throws Exception {
    String[] arguments = {
      folder.resolve("home").toString(),
      folder.resolve("server.jar").toString(),
      folder.resolve("training").toString(),
      folder.resolve("cairn.tar.gz").toString()
    };
    assemble.invoke(null, (Object) arguments);
  }

  /** As Maven does at each build. */
  private void copyJars(String content, Instant time) throws Exception {
    for (String name : List.of("server.jar", "home/lib/cairn-part.jar")) {
      Path jar = folder.resolve(name);
      Files.createDirectories(jar.getParent());
      String type = Changed.class.getName().replace('.', '/') + ".class";
      try (OutputStream out = Files.newOutputStream(jar);
          ZipOutputStream zip = new ZipOutputStream(out);
          InputStream code =
              Objects.requireNonNull(Changed.class.getClassLoader().getResourceAsStream(type))) {
        zip.putNextEntry(entry(type));
        code.transferTo(zip);
        zip.putNextEntry(entry(content));
      }
      Files.setLastModifiedTime(jar, FileTime.from(time));
    }
  }

  private static ZipEntry entry(String name) {
    ZipEntry entry = new ZipEntry(name);
    entry.setLastModifiedTime(FileTime.from(Instant.EPOCH.plusSeconds(1_000_000_000)));
    return entry;
  }

  private void write(String name, String content) throws Exception {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
  }
}
