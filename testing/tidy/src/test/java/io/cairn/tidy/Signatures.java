// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a class as lines of text. Each line is a promise that a program may rely on, so a later
 * version is compatible if it has every line of the earlier one. The exception is a line that ends
 * in {@code is abstract}, which is a requirement on implementations. A later version may remove
 * such a line but must not add one.
 */
final class Signatures {
  private static final String EXTENSIBLE = " can be extended";
  private static final String ABSTRACT = " is abstract";

  /** Records and enums get these methods from the compiler, and every class from Object. */
  private static final Set<String> UNIVERSAL = Set.of("equals", "hashCode", "toString");

  /** The enums that were released with the warning that they may grow. */
  private static final Set<String> OPEN = Set.of("io.cairn.spi.interceptor.Request$Kind");

  private Signatures() {}

  /** Returns the changes that would break a program that was compiled against {@code released}. */
  static List<String> incompatibilities(Set<String> released, Set<String> offered) {
    Stream<String> removed =
        released.stream()
            .filter(line -> !line.endsWith(ABSTRACT) && !offered.contains(line))
            .map(line -> "removed: " + line);
    Stream<String> demanded =
        offered.stream()
            .filter(line -> line.endsWith(ABSTRACT) && !released.contains(line))
            .filter(line -> released.contains(line.substring(0, line.indexOf(' ')) + EXTENSIBLE))
            .map(line -> "added: " + line);
    return Stream.concat(removed, demanded).sorted().toList();
  }

  /** The line that says only that the class exists. */
  static String declaration(Class<?> type) {
    String kind = type.isAnnotation() ? "annotation" : type.isInterface() ? "interface" : "class";
    return type.getName() + " " + typeParameters(type) + kind;
  }

  /** Returns all lines for a class and its nested classes, including inherited members. */
  static SortedSet<String> of(Class<?> type) {
    List<String> facts = new ArrayList<>();
    addSupertypes(type, facts);
    addShape(type, facts);
    boolean isAbstract = Modifier.isAbstract(type.getModifiers());
    List<Constructor<?>> constructors =
        Stream.of(type.getDeclaredConstructors()).filter(Signatures::isVisible).toList();
    for (Constructor<?> constructor : constructors) {
      facts.add((isAbstract ? "super " : "new ") + signature(constructor, ""));
    }
    boolean isExtensible =
        !Modifier.isFinal(type.getModifiers())
            && !type.isSealed()
            && (type.isInterface() || !constructors.isEmpty());
    for (Field field : withProtected(type, Class::getFields, Class::getDeclaredFields)) {
      facts.add(
          "field " + modifiers(field) + field.getName() + ": " + name(field.getGenericType()));
      if (!Modifier.isFinal(field.getModifiers())) {
        facts.add("field " + field.getName() + " can be assigned");
      }
    }
    for (Method method : withProtected(type, Class::getMethods, Class::getDeclaredMethods)) {
      addMethod(method, isExtensible, facts);
    }

    SortedSet<String> lines = new TreeSet<>(List.of(declaration(type)));
    facts.forEach(fact -> lines.add(type.getName() + " " + fact));
    if (isExtensible) {
      lines.add(type.getName() + EXTENSIBLE);
    }
    Stream.of(type.getDeclaredClasses())
        .filter(nested -> isVisible(nested.getModifiers()))
        .forEach(nested -> lines.addAll(of(nested)));
    return lines;
  }

  /**
   * A switch without a default names all cases, and a record pattern all components. Each list is
   * one line, so that an addition removes the released line.
   */
  private static void addShape(Class<?> type, List<String> facts) {
    if (type.isRecord()) {
      facts.add(
          "has exactly the components "
              + Stream.of(type.getRecordComponents()).map(RecordComponent::getName).toList());
    } else if (type.isEnum()) {
      if (!OPEN.contains(type.getName())) {
        facts.add(
            cases(Stream.of(type.getFields()).filter(Field::isEnumConstant).map(Field::getName)));
      }
    } else if (type.isSealed()
        && Modifier.isAbstract(type.getModifiers())
        && Stream.of(type.getPermittedSubclasses())
            .allMatch(each -> isVisible(each.getModifiers()))) {
      facts.add(cases(Stream.of(type.getPermittedSubclasses()).map(Class::getSimpleName)));
    }
  }

  private static String cases(Stream<String> names) {
    return "has exactly the cases " + names.sorted().toList();
  }

  private static void addSupertypes(Class<?> type, List<String> facts) {
    for (Type supertype :
        Stream.concat(
                Stream.ofNullable(type.getGenericSuperclass()),
                Stream.of(type.getGenericInterfaces()))
            .toList()) {
      Class<?> raw =
          (Class<?>)
              (supertype instanceof ParameterizedType generic ? generic.getRawType() : supertype);
      if (raw != Object.class && isVisible(raw.getModifiers())) {
        facts.add("extends " + name(supertype));
      }
      if (!isOfTheJdk(raw)) {
        addSupertypes(raw, facts);
      }
    }
  }

  private static void addMethod(Method method, boolean isExtensible, List<String> facts) {
    int modifiers = method.getModifiers();
    boolean isAbstract = Modifier.isAbstract(modifiers) && method.getDefaultValue() == null;
    if (UNIVERSAL.contains(method.getName())
        || (isOfTheJdk(method.getDeclaringClass()) && !isAbstract)) {
      return;
    }
    facts.add(
        "method "
            + signature(method, method.getName())
            + ": "
            + name(method.getGenericReturnType()));
    String call = "method " + method.getName() + parameters(method);
    if (isExtensible && isAbstract) {
      facts.add(call + ABSTRACT);
    }
    // An interface cannot make a method final.
    if (isExtensible
        && !method.getDeclaringClass().isInterface()
        && (modifiers & (Modifier.FINAL | Modifier.STATIC)) == 0) {
      facts.add(call + " can be overridden");
    }
  }

  private static <M extends Member> List<M> withProtected(
      Class<?> type, Function<Class<?>, M[]> publicMembers, Function<Class<?>, M[]> declared) {
    List<M> members = new ArrayList<>(List.of(publicMembers.apply(type)));
    for (Class<?> at = type; at != null && !isOfTheJdk(at); at = at.getSuperclass()) {
      Stream.of(declared.apply(at))
          .filter(member -> Modifier.isProtected(member.getModifiers()))
          .forEach(members::add);
    }
    return members.stream().filter(Signatures::isVisible).toList();
  }

  private static String signature(Executable executable, String name) {
    String checked =
        Stream.of(executable.getExceptionTypes())
            .filter(e ->
                !RuntimeException.class.isAssignableFrom(e) && !Error.class.isAssignableFrom(e))
            .map(e -> " throws " + name(e))
            .sorted()
            .collect(Collectors.joining());
    return modifiers(executable)
        + typeParameters(executable)
        + name
        + parameters(executable)
        + checked;
  }

  private static String parameters(Executable executable) {
    String list = names(executable.getGenericParameterTypes(), ", ");
    return "(" + (executable.isVarArgs() ? list.replaceFirst("\\[]$", "...") : list) + ")";
  }

  private static String typeParameters(GenericDeclaration declaration) {
    return Stream.of(declaration.getTypeParameters())
        .map(variable -> "<" + variable + " extends " + names(variable.getBounds(), " & ") + "> ")
        .collect(Collectors.joining());
  }

  private static String modifiers(Member member) {
    String text = Modifier.toString(member.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC));
    return text.isEmpty() ? "" : text + " ";
  }

  private static String names(Type[] types, String separator) {
    return Stream.of(types).map(Signatures::name).collect(Collectors.joining(separator));
  }

  private static String name(Type type) {
    return type.getTypeName().replaceAll("\\bjava\\.lang\\.(?=[A-Z])", "");
  }

  private static boolean isOfTheJdk(Class<?> type) {
    return type.getName().startsWith("java.");
  }

  private static boolean isVisible(Member member) {
    return isVisible(member.getModifiers()) && !member.isSynthetic();
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }
}
