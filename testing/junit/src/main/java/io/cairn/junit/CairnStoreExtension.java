// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/**
 * Starts stores when a test first asks for them, and closes them after the test or class.
 *
 * <p>This extension uses only what JUnit 5 and JUnit 6 have in common, and nothing that is
 * deprecated in either version. JUnit creates one instance per test class, and the tests of a class
 * may run in parallel. All state is therefore kept in JUnit's contexts.
 */
final class CairnStoreExtension
    implements AfterAllCallback,
        AfterEachCallback,
        BeforeAllCallback,
        BeforeEachCallback,
        LifecycleMethodExecutionExceptionHandler,
        ParameterResolver,
        TestExecutionExceptionHandler {
  private static final Namespace NAMESPACE = Namespace.create(CairnStoreExtension.class);

  /**
   * An annotation that requests a store.
   *
   * @param element the annotated class, field or parameter
   * @param owner the class that contains the annotation
   * @param isShared whether all tests of that class share the store
   */
  private record Request(
      AnnotatedElement element, Class<?> owner, CairnStore wanted, boolean isShared) {}

  /** A client that must be closed before its store. */
  private record Connected(TestStore store, AutoCloseable client) {}

  /**
   * The stores and clients of one test or class. The stores are keyed by the element that requested
   * them.
   */
  private static final class Stores {
    private final Map<AnnotatedElement, TestStore> started = new LinkedHashMap<>();
    private final List<Connected> clients = new ArrayList<>();

    synchronized TestStore require(AnnotatedElement element, CairnStore wanted) {
      return started.computeIfAbsent(
          element,
          _ ->
              TestStore.start(
                  wanted.members(),
                  wanted.realTime(),
                  new WantedPlugins(List.of(wanted.plugins()), List.of(wanted.options()))));
    }

    synchronized List<TestStore> all() {
      return List.copyOf(started.values());
    }

    synchronized void add(Connected client) {
      clients.add(client);
    }

    synchronized void closeClients() {
      clients.forEach(connected -> connected.store().close(connected.client()));
      clients.clear();
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Class<?> type = context.getRequiredTestClass();
    inject(context, fields(type, true), null);
    // If one test instance serves the whole class, @BeforeAll methods can use its fields. So inject
    // the shared values into those fields here.
    context
        .getTestInstance()
        .ifPresent(instance ->
            inject(
                context,
                fields(type, false).stream().filter(field -> requestOf(field).isShared()).toList(),
                instance));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    for (Object instance : context.getRequiredTestInstances().getAllInstances()) {
      inject(context, fields(instance.getClass(), false), instance);
    }
  }

  /**
   * Sets the fields of {@code instance}. If {@code instance} is null, this sets the static fields.
   */
  private static void inject(
      ExtensionContext context, List<Field> fields, @Nullable Object instance) {
    for (Field field : fields) {
      if (!StoreInjection.supports(field.getType())) {
        throw new ExtensionConfigurationException(
            "the field '"
                + field
                + "' has @CairnStore, but an unsupported type; use TestStore, CairnClient, URI,"
                + " StoreService or jetcd's Client");
      }
      Request request = requestOf(field);
      try {
        field.setAccessible(true);
        // One test instance may serve the whole class. Do not overwrite a shared value that has
        // already been injected into the instance.
        if (instance == null || !request.isShared() || field.get(instance) == null) {
          field.set(instance, provide(context, request, field.getType()));
        }
      } catch (IllegalAccessException e) {
        throw new ExtensionConfigurationException("cannot set the field '" + field + "'", e);
      }
    }
  }

  /**
   * Returns the value to inject into a field or parameter. If the value is a client, it is closed
   * when the JUnit context ends.
   */
  private static Object provide(ExtensionContext context, Request request, Class<?> type) {
    TestStore store = require(context, request);
    Object given = StoreInjection.of(store, type);
    if (given instanceof AutoCloseable client && given != store) {
      storesOf(context).add(new Connected(store, client));
    }
    return given;
  }

  private static List<Field> fields(Class<?> type, boolean isStatic) {
    return fields(type).stream()
        .filter(field -> Modifier.isStatic(field.getModifiers()) == isStatic)
        .toList();
  }

  private static List<Field> fields(Class<?> type) {
    return AnnotationSupport.findAnnotatedFields(
        type, CairnStore.class, _ -> true, HierarchyTraversalMode.TOP_DOWN);
  }

  private static Request requestOf(Field field) {
    CairnStore wanted = AnnotationSupport.findAnnotation(field, CairnStore.class).orElseThrow();
    return new Request(
        field,
        field.getDeclaringClass(),
        wanted,
        wanted.shared() || Modifier.isStatic(field.getModifiers()));
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return StoreInjection.supports(parameter.getParameter().getType())
        && (parameter.isAnnotated(CairnStore.class)
            || findRequest(context.getRequiredTestClass()).isPresent());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Request request =
        parameter
            .findAnnotation(CairnStore.class)
            .map(wanted ->
                new Request(
                    parameter.getParameter(),
                    context.getRequiredTestClass(),
                    wanted,
                    wanted.shared()))
            .or(() -> findRequest(context.getRequiredTestClass()))
            .orElseThrow();
    return provide(context, request, parameter.getParameter().getType());
  }

  /**
   * Finds the annotation that defines a test class's store. It may be on the class, on the class's
   * only annotated field, or in an enclosing class.
   */
  private static Optional<Request> findRequest(Class<?> testClass) {
    for (Class<?> type = testClass; type != null; type = type.getEnclosingClass()) {
      Class<?> owner = type;
      Optional<CairnStore> wanted = AnnotationSupport.findAnnotation(type, CairnStore.class);
      if (wanted.isPresent()) {
        return wanted.map(found -> new Request(owner, owner, found, found.shared()));
      }
      List<Field> fields = fields(type);
      if (fields.size() > 1) {
        throw new ParameterResolutionException(
            "%s has %d fields with @CairnStore; annotate the class or the parameter"
                .formatted(type.getName(), fields.size()));
      }
      if (!fields.isEmpty()) {
        return Optional.of(requestOf(fields.getFirst()));
      }
    }
    return Optional.empty();
  }

  private static TestStore require(ExtensionContext context, Request request) {
    ExtensionContext holder = request.isShared() ? contextOf(context, request.owner()) : context;
    if (!request.isShared() && context.getTestMethod().isEmpty()) {
      throw new ParameterResolutionException(
          "each test gets a new store, so no store exists for the constructor or @BeforeAll"
              + " of "
              + context.getRequiredTestClass().getName()
              + "; use @BeforeEach, or @CairnStore(shared = true)");
    }
    return storesOf(holder).require(request.element(), request.wanted());
  }

  /**
   * Returns the JUnit context for the class {@code owner}. This is either {@code context} or one of
   * its ancestors.
   */
  private static ExtensionContext contextOf(ExtensionContext context, Class<?> owner) {
    ExtensionContext found = context;
    for (ExtensionContext each = context;
        each.getTestClass().isPresent();
        each = each.getParent().orElseThrow()) {
      if (each.getTestMethod().isEmpty()) {
        found = each;
        if (owner.isAssignableFrom(each.getRequiredTestClass())) {
          return each;
        }
      }
    }
    return found;
  }

  private static Stores storesOf(ExtensionContext context) {
    // Use this context's unique id as the key. Otherwise the look-up could find the stores of a
    // parent context.
    String key = context.getUniqueId();
    ExtensionContext.Store kept = context.getStore(NAMESPACE);
    synchronized (CairnStoreExtension.class) {
      Stores stores = kept.get(key, Stores.class);
      if (stores == null) {
        stores = new Stores();
        kept.put(key, stores);
      }
      return stores;
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    close(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close(context);
  }

  private static void close(ExtensionContext context) {
    RuntimeException failure = null;
    Stores stores = storesOf(context);
    stores.closeClients();
    for (TestStore store : stores.all()) {
      try {
        store.close();
      } catch (RuntimeException e) {
        e.addSuppressed(new StoreActivity(store));
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withJournals(context, failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withJournals(context, failure);
  }

  @Override
  public void handleAfterAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withJournals(context, failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withJournals(context, failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withJournals(context, failure);
  }

  /** Attaches the journals of the test's stores, including shared ones, to {@code failure}. */
  private static Throwable withJournals(ExtensionContext context, Throwable failure) {
    List<TestStore> stores = new ArrayList<>();
    for (ExtensionContext each = context;
        each.getTestClass().isPresent();
        each = each.getParent().orElseThrow()) {
      stores.addAll(storesOf(each).all());
    }
    stores.forEach(store -> failure.addSuppressed(new StoreActivity(store)));
    return failure;
  }
}
