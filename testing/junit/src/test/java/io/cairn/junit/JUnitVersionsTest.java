// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The extension behaves the same under JUnit 5 and JUnit 6. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class JUnitVersionsTest {
  /** Where the build puts the jars of JUnit 5. */
  private static final Path JUNIT_5 = Path.of("target/junit-5");

  private URLClassLoader withJUnit5;

  @BeforeAll
  void load() throws IOException {
    List<URL> classPath = new ArrayList<>();
    try (Stream<Path> jars = Files.list(JUNIT_5)) {
      for (Path jar : jars.toList()) {
        classPath.add(url(jar));
      }
    }
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (!entry.contains("junit-jupiter") && !entry.contains("junit-platform")) {
        classPath.add(url(Path.of(entry)));
      }
    }
    withJUnit5 =
        new URLClassLoader(
            "junit-5", classPath.toArray(new URL[0]), ClassLoader.getPlatformClassLoader());
  }

  private static URL url(Path path) throws MalformedURLException {
    return path.toUri().toURL();
  }

  @AfterAll
  void unload() throws IOException {
    withJUnit5.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void storesComeWhereTheyAreAskedFor(int junit) throws Exception {
    assertThat(run(junit, Samples.OwnStores.class)).hasSize(3).allMatch(JUnitVersionsTest::passed);
    assertThat(run(junit, Samples.OneStore.class)).hasSize(2).allMatch(JUnitVersionsTest::passed);
    assertThat(run(junit, Samples.Fields.class)).hasSize(2).allMatch(JUnitVersionsTest::passed);
    assertThat(run(junit, Samples.StaticField.class))
        .hasSize(1)
        .allMatch(JUnitVersionsTest::passed);
    assertThat(run(junit, Samples.OneInstance.class))
        .hasSize(2)
        .allMatch(JUnitVersionsTest::passed);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void clientsEndWithTheirTests(int junit) throws Exception {
    assertThat(run(junit, Samples.ClientsOfOneStore.class))
        .hasSize(3)
        .allMatch(JUnitVersionsTest::passed);
  }

  private static boolean passed(String result) {
    return result.endsWith(" SUCCESSFUL");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void failureSaysWhatTheStoreSaw(int junit) throws Exception {
    for (Class<?> failing : List.of(Samples.Failing.class, Samples.FailingBefore.class)) {
      assertThat(run(junit, failing))
          .singleElement()
          .asString()
          .contains("put port = 80 -> revision 2", "get port -> port = 80");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void storeOfATestIsNotGivenToItsClass(int junit) throws Exception {
    assertThat(run(junit, Samples.TooEarly.class))
        .singleElement()
        .asString()
        .contains("FAILED", "use @BeforeEach, or @CairnStore(shared = true)");
  }

  private List<String> run(int junit, Class<?> tests) throws Exception {
    if (junit == 6) {
      return SampleRun.run(tests);
    }
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(withJUnit5);
    try {
      List<String> results = new ArrayList<>();
      Object returned =
          withJUnit5
              .loadClass(SampleRun.class.getName())
              .getMethod("run", Class.class)
              .invoke(null, withJUnit5.loadClass(tests.getName()));
      ((List<?>) returned).forEach(result -> results.add(String.valueOf(result)));
      return results;
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
