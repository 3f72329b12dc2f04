// SPDX-License-Identifier: Apache-2.0
package io.cairn.plugintests;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.interceptor.InterceptorConformance;
import io.cairn.conformancetests.interceptor.InterceptorFixture;
import io.cairn.conformancetests.route.RouteConformance;
import io.cairn.conformancetests.route.RouteFixture;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.interceptor.Interceptor;
import io.cairn.spi.route.RouteRequest;
import io.cairn.spi.route.Routes;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.function.Try;
import org.junit.platform.commons.support.ReflectionSupport;

/** Each plugin that the manual prints passes its kit. The code is taken from the pages. */
final class ManualPluginsTest {
  private static final Pattern CLASS = Pattern.compile("(?s)```java\n(.*?class (\\w+).*?)```");
  private static final List<String> PLUGINS = List.of("KeepInvoices", "Greetings");
  private static final Path TOY_TESTS =
      Path.of("../../examples/toy-backend/src/test/java/com/example/toybackend");

  /** The source of each printed class, by its name. */
  private static final Map<String, String> PRINTED = new TreeMap<>();

  private static URLClassLoader compiled;

  @BeforeAll
  static void compilePlugins(@TempDir Path directory) throws IOException {
    try (DirectoryStream<Path> pages =
        Files.newDirectoryStream(Path.of("../../docs/extend"), "write-*.md")) {
      for (Path page : pages) {
        CLASS
            .matcher(Files.readString(page))
            .results()
            .forEach(found -> PRINTED.put(found.group(2), found.group(1)));
      }
    }
    for (String name : PLUGINS) {
      Path source = Files.writeString(directory.resolve(name + ".java"), PRINTED.get(name));
      String classPath = System.getProperty("java.class.path");
      int exitCode =
          ToolProvider.getSystemJavaCompiler()
              .run(null, null, null, "-proc:none", "-cp", classPath, source.toString());
      assertThat(exitCode).as("the compilation of %s", name).isZero();
    }
    compiled =
        new URLClassLoader(
            new URL[] {directory.toUri().toURL()}, ManualPluginsTest.class.getClassLoader());
  }

  @AfterAll
  static void closeLoader() throws IOException {
    compiled.close();
  }

  @Test
  void everyOtherPrintedClassIsATestThatTheExampleRuns() {
    assertThat(PRINTED)
        .allSatisfy((name, source) -> {
          if (!PLUGINS.contains(name)) {
            assertThat(TOY_TESTS.resolve(name + ".java"))
                .content()
                .contains(source.substring(source.indexOf("final class")));
          }
        });
  }

  @Nested
  final class PrintedInterceptor extends InterceptorConformance {
    @Override
    protected InterceptorFixture fixture() {
      Bytes key = Bytes.utf8("/invoices/1");
      return () ->
          new InterceptorFixture.Subject(
              (Interceptor) ReflectionSupport.newInstance(load("KeepInvoices")),
              Requester.of("ann"),
              PutRequest.of(key, Bytes.utf8("paid")),
              List.of(
                  new DeleteRequest(KeyRange.single(key), false),
                  new PutRequest(key, Bytes.utf8("paid"), 7, false, false, false)));
    }
  }

  @Nested
  final class PrintedRoutes extends RouteConformance {
    @Override
    protected RouteFixture fixture() {
      var routes =
          (Routes)
              Try.call(() -> load("Greetings").getDeclaredField("ROUTES"))
                  .andThen(field -> ReflectionSupport.tryToReadFieldValue(field, null))
                  .getOrThrow(IllegalStateException::new);
      var request = new RouteRequest("", Map.of(), Map.of(), Bytes.EMPTY);
      return () ->
          new RouteFixture.Subject(
              routes, Map.of("GET /hello", request, "acme.Greetings/Echo", request));
    }
  }

  private static Class<?> load(String name) {
    return ReflectionSupport.tryToLoadClass(name, compiled).getOrThrow(IllegalStateException::new);
  }
}
