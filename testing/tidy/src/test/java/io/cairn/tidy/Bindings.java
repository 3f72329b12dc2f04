// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import dagger.Binds;
import dagger.Lazy;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.ElementsIntoSet;
import dagger.multibindings.IntoSet;
import dagger.multibindings.Multibinds;
import dagger.multibindings.StringKey;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Qualifier;
import jakarta.inject.Singleton;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes what a Dagger module or an {@code @Inject} constructor provides, and what each binding
 * needs from the rest of a component. A component stops compiling if a binding disappears, if a
 * binding needs more, or if a module starts to provide what the component binds itself. A released
 * binding can therefore never change, and the only new one that is accepted adds a plugin to the
 * set.
 */
final class Bindings {
  private static final String MODULE = " is a module";
  private static final String PROVIDES = " provides ";
  private static final String NEEDS = " needs ";
  private static final String PLUGIN = " adds to java.util.Set<io.cairn.spi.plugin.Plugin>";

  /** The binding methods by key. */
  private final Map<String, List<Method>> bound;

  private Bindings(Stream<Class<?>> modules) {
    bound = modules.flatMap(Bindings::methods).collect(Collectors.groupingBy(Bindings::keyOf));
  }

  /**
   * Returns the lines for a module or an injectable class.
   *
   * @param companions the modules that every component lists if it uses {@code type}
   */
  static SortedSet<String> of(Class<?> type, List<Class<?>> companions) {
    Bindings graph = new Bindings(Stream.concat(Stream.of(type), companions.stream()));
    SortedSet<String> lines = new TreeSet<>();
    if (type.isAnnotationPresent(Module.class)) {
      lines.add(type.getName() + MODULE);
    }
    methods(type)
        .filter(method -> Modifier.isPublic(method.getReturnType().getModifiers()))
        .forEach(
            method -> graph.describe(type.getName() + verb(method) + keyOf(method), method, lines));
    findInjected(type)
        .ifPresent(each -> graph.describe(type.getName() + " is injectable", each, lines));
    return lines;
  }

  /** Returns the changes that would break a component that compiled against {@code released}. */
  static List<String> incompatibilities(Set<String> released, Set<String> offered) {
    Stream<String> removed =
        released.stream()
            .filter(line -> !line.contains(NEEDS) && !offered.contains(line))
            .map(line -> "removed: " + line);
    Stream<String> added =
        offered.stream()
            .filter(line -> !released.contains(line) && breaksIfAdded(line, released))
            .map(line -> "added: " + line);
    return Stream.concat(removed, added).sorted().toList();
  }

  private static boolean breaksIfAdded(String line, Set<String> released) {
    if (line.contains(NEEDS)) {
      return released.contains(line.substring(0, line.indexOf(NEEDS)));
    }
    return !line.endsWith(MODULE) && !line.endsWith(PLUGIN);
  }

  private void describe(String binding, Executable source, Set<String> lines) {
    lines.add(binding);
    needs(source, new HashSet<>()).forEach(need -> lines.add(binding + NEEDS + need));
  }

  /** Follows the dependencies through the modules' own bindings and through internal classes. */
  private Set<String> needs(Executable source, Set<String> visited) {
    Set<String> needs = new TreeSet<>();
    AnnotatedElement scoped = source instanceof Method ? source : source.getDeclaringClass();
    if (scoped.isAnnotationPresent(Singleton.class)) {
      needs.add("@Singleton");
    }
    for (Parameter parameter : source.getParameters()) {
      Type type = unwrapped(parameter.getParameterizedType());
      String key = qualifier(parameter) + name(type);
      if (visited.add(key)) {
        List<? extends Executable> sources = sourcesOf(key, type);
        if (sources.isEmpty()) {
          needs.add(key);
        }
        sources.forEach(each -> needs.addAll(needs(each, visited)));
      }
    }
    return needs;
  }

  private List<? extends Executable> sourcesOf(String key, Type type) {
    if (!bound.containsKey(key)
        && type instanceof Class<?> plain
        && !Modifier.isPublic(plain.getModifiers())) {
      return findInjected(plain).stream().toList();
    }
    return bound.getOrDefault(key, List.of());
  }

  private static Optional<Constructor<?>> findInjected(Class<?> type) {
    return Stream.of(type.getDeclaredConstructors())
        .filter(constructor -> constructor.isAnnotationPresent(Inject.class))
        .filter(_ -> !type.isRecord()) // Dagger ignores the annotation in records.
        .findFirst();
  }

  private static Stream<Method> methods(Class<?> type) {
    Module module = type.getAnnotation(Module.class);
    if (module == null) {
      return Stream.of();
    }
    return Stream.concat(
        Stream.of(type.getDeclaredMethods())
            .filter(method -> !isDeclaration(method) || Modifier.isAbstract(method.getModifiers())),
        Stream.of(module.includes()).flatMap(Bindings::methods));
  }

  private static boolean isDeclaration(Method method) {
    return !method.isAnnotationPresent(Provides.class) && !method.isAnnotationPresent(Binds.class);
  }

  private static String verb(Method method) {
    if (isDeclaration(method)) {
      return " declares ";
    }
    StringKey entry = method.getAnnotation(StringKey.class);
    if (entry != null) {
      return PROVIDES + entry.value() + " in ";
    }
    return method.isAnnotationPresent(IntoSet.class)
            || method.isAnnotationPresent(ElementsIntoSet.class)
        ? " adds to "
        : PROVIDES;
  }

  private static String keyOf(Method method) {
    String type = name(method.getGenericReturnType());
    if (method.isAnnotationPresent(IntoSet.class)) {
      type = "java.util.Set<" + type + ">";
    } else if (method.isAnnotationPresent(StringKey.class)) {
      type = "java.util.Map<java.lang.String, " + type + ">";
    } else if (isDeclaration(method) && !method.isAnnotationPresent(Multibinds.class)) {
      type = "java.util.Optional<" + type + ">";
    }
    return qualifier(method) + type;
  }

  private static String qualifier(AnnotatedElement element) {
    return Stream.of(element.getAnnotations())
        .filter(annotation -> annotation.annotationType().isAnnotationPresent(Qualifier.class))
        .map(annotation -> annotation + " ")
        .collect(Collectors.joining());
  }

  private static String name(Type type) {
    return unwrapped(type) instanceof ParameterizedType generic
        ? Stream.of(generic.getActualTypeArguments())
            .map(Bindings::name)
            .collect(Collectors.joining(", ", generic.getRawType().getTypeName() + "<", ">"))
        : unwrapped(type).getTypeName();
  }

  /** Dagger derives a provider and a lazy value from any binding. */
  private static Type unwrapped(Type type) {
    return type instanceof ParameterizedType generic
            && List.<Type>of(Provider.class, Lazy.class).contains(generic.getRawType())
        ? unwrapped(generic.getActualTypeArguments()[0])
        : type;
  }
}
