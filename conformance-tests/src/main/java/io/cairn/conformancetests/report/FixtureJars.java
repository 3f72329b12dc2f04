// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import io.cairn.conformancetests.internal.Scratch;
import io.cairn.conformancetests.internal.UsedOptions;
import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Loads a fixture. A fixture is a class, written by the plugin's author, that creates the subject
 * under test. The fixture has access to the kit and the kit's libraries.
 */
public final class FixtureJars {
  private static final String JAR = "--jar";
  private static final String FIXTURE = "--fixture";

  private FixtureJars() {}

  /** The help lines for the options of a kit that uses a fixture. */
  public static List<String> optionLines(String subject) {
    return List.of(
        SubjectJars.OPTION_LINE,
        UsedOptions.OPTION_LINE,
        "--fixture CLASS  the class in the jars that creates the " + subject);
  }

  /**
   * Creates a fixture from the class and the jars that the options name.
   *
   * @throws CannotRunException if it cannot be created
   */
  public static <T> T load(Options options, Class<T> type) throws CannotRunException {
    String name = options.require(FIXTURE);
    // The loader stays open until the process exits, because classes may be loaded from it at any
    // time.
    URLClassLoader classes =
        new URLClassLoader(
            "fixture",
            SubjectJars.of(options.list(JAR)).urls(),
            FixtureJars.class.getClassLoader());
    try {
      SubjectJars.enter(classes);
      return create(Class.forName(name, true, classes), type);
    } catch (ClassNotFoundException e) {
      throw new CannotRunException("no class '%s' in %s".formatted(name, options.list(JAR)), e);
    } catch (InvocationTargetException e) {
      throw cannotCreate(name, Objects.requireNonNullElse(e.getCause(), e));
    } catch (LinkageError e) {
      throw cannotCreate(name, e);
    } catch (ReflectiveOperationException | ClassCastException e) {
      throw new CannotRunException(
          "'%s' is not a %s or a test class that returns one, with a no-argument constructor: %s"
              .formatted(name, type.getSimpleName(), e),
          e);
    }
  }

  /**
   * Loads the fixture specified in the options, and tests the implementation that the fixture
   * creates (the subject). The report includes the checksums of the fixture's jars.
   *
   * @param create is called once before the tests, to check that the fixture can create a subject
   * @throws CannotRunException if the fixture or its subject cannot be created
   */
  public static <T> Report examine(
      Options options, Class<T> type, Consumer<T> create, Function<T, Report> examination)
      throws CannotRunException {
    try (UsedOptions used = UsedOptions.record()) {
      T fixture = load(options, type);
      Map<String, String> checksums = SubjectJars.of(options.list(JAR)).checksums();
      try {
        create.accept(fixture);
      } catch (RuntimeException | LinkageError e) {
        throw cannotCreate(options.require(FIXTURE), e);
      }
      Optional<String> unused = used.findUnused();
      if (unused.isPresent()) {
        throw new CannotRunException(unused.get());
      }
      return examination.apply(fixture).withParameters(used.parameters()).withParameters(checksums);
    }
  }

  /** A subclass of a suite serves too, so that a project needs no second class for the command. */
  private static <T> T create(Class<?> named, Class<T> type) throws ReflectiveOperationException {
    Object instance = instantiate(named);
    Optional<Method> fixture = ReflectionSupport.findMethod(named, "fixture");
    if (type.isInstance(instance) || fixture.isEmpty()) {
      return type.cast(instance);
    }
    fixture.get().setAccessible(true);
    return type.cast(fixture.get().invoke(instance));
  }

  /** Creates an instance, and supplies its temporary directories as JUnit would. */
  private static Object instantiate(Class<?> named) throws ReflectiveOperationException {
    Constructor<?> constructor =
        Stream.of(named.getDeclaredConstructors())
            .filter(each ->
                Stream.of(each.getParameters())
                    .allMatch(it -> it.isAnnotationPresent(TempDir.class)))
            .findFirst()
            .orElseThrow(() -> new NoSuchMethodException(named.getName() + "()"));
    constructor.setAccessible(true);
    Object instance =
        constructor.newInstance(
            Stream.of(constructor.getParameterTypes()).map(FixtureJars::newDirectory).toArray());
    for (Field field : AnnotationSupport.findAnnotatedFields(named, TempDir.class)) {
      field.setAccessible(true);
      field.set(instance, newDirectory(field.getType()));
    }
    return instance;
  }

  private static Object newDirectory(Class<?> type) {
    Path directory = Scratch.create("cairn-fixture");
    return type == File.class ? directory.toFile() : directory;
  }

  private static CannotRunException cannotCreate(String fixture, Throwable cause) {
    String hint =
        cause instanceof NoClassDefFoundError
            ? "; add the missing library with '--jar' (Cairn's own are in its directory 'lib')"
            : "";
    String reason = cause.toString().lines().findFirst().orElse("");
    return new CannotRunException(
        "the fixture '%s' failed before the first test: %s%s".formatted(fixture, reason, hint),
        cause);
  }
}
