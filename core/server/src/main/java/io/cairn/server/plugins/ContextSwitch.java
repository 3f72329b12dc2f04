// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.WatchService;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a plugin's class loader the thread's context loader while the plugin's code runs. Libraries
 * find their drivers, codecs and configuration through that loader.
 *
 * <p>The server sees the plugin, and each part that the plugin returns, through a proxy that sets
 * the loader. The plugin sees each service that calls back through a proxy too. That proxy sets the
 * server's loader, and wraps the callbacks. An object that returns to its own side is unwrapped.
 */
final class ContextSwitch {
  private static final ClassLoader SERVER = ContextSwitch.class.getClassLoader();

  /** The services that take callbacks, return futures, or lead to such a service. */
  private static final List<Class<?>> SERVICES =
      List.of(
          AuthService.class,
          ClusterService.class,
          KvService.class,
          Lane.class,
          LeaseService.class,
          LeaseService.Renewals.class,
          MaintenanceService.class,
          PeerNetwork.class,
          Scheduler.class,
          StoreService.class,
          WatchService.class);

  private final ClassLoader classes;
  private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

  ContextSwitch(ClassLoader classes) {
    this.classes = classes;
  }

  /** Returns the proxy through which the server calls {@code plugin}. */
  Plugin around(Plugin plugin, String source) {
    return (Plugin) new Boundary(source).proxy(plugin, true);
  }

  /** Returns the object behind a proxy, or {@code object} itself if it is not a proxy. */
  static Object unwrap(Object object) {
    Boundary.Calls calls = callsOf(object);
    return calls == null ? object : calls.target;
  }

  /** Runs {@code action} with the given context loader. */
  static <T> T with(ClassLoader loader, Supplier<T> action) {
    ClassLoader before = enter(loader);
    try {
      return action.get();
    } finally {
      enter(before);
    }
  }

  /** Sets the context loader, and returns the previous one. */
  private static @Nullable ClassLoader enter(@Nullable ClassLoader loader) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try {
      thread.setContextClassLoader(loader);
    } catch (SecurityException e) {
      // Some threads of the JDK, such as those of asynchronous channels, have a fixed loader. A
      // plugin may still call the store on them.
    }
    return before;
  }

  private static Boundary.@Nullable Calls callsOf(Object object) {
    return object instanceof Proxy
            && Proxy.getInvocationHandler(object) instanceof Boundary.Calls calls
        ? calls
        : null;
  }

  private Shape shapeOf(Object object) {
    Shape known = shapes.get(object.getClass());
    return known != null ? known : shapes.computeIfAbsent(object.getClass(), this::examine);
  }

  private Shape examine(Class<?> type) {
    List<Class<?>> shared = supertypes(type).distinct().filter(this::isSharedInterface).toList();
    return new Shape(
        shared,
        shared.stream().anyMatch(each -> PluginLoader.isProvided(each.getName())),
        // The backend below a decorator must open its engine with its own loader.
        shared.stream().anyMatch(SERVICES::contains) || shared.contains(StorageBackend.class));
  }

  private static Stream<Class<?>> supertypes(Class<?> type) {
    return Stream.<Class<?>>concat(
            Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .flatMap(each -> Stream.concat(Stream.of(each), supertypes(each)));
  }

  /** Whether a proxy can implement the type, and the plugin shares it with other code. */
  private boolean isSharedInterface(Class<?> type) {
    ClassLoader owner = type.getClassLoader();
    return type.isInterface()
        && !type.isSealed()
        && Modifier.isPublic(type.getModifiers())
        && type.getModule().isExported(type.getPackageName())
        && (owner == null
            || owner.equals(ClassLoader.getPlatformClassLoader())
            || PluginLoader.isProvided(type.getName())
            || (owner instanceof PluginLoader && !owner.equals(classes)));
  }

  /**
   * What a class implements.
   *
   * @param interfaces the interfaces of its proxies
   * @param isPart whether its objects get a proxy on their way to the server
   * @param isService whether its objects get a proxy on their way to the plugin
   */
  private record Shape(List<Class<?>> interfaces, boolean isPart, boolean isService) {}

  /** Converts the values that pass between the server and one plugin. */
  private final class Boundary {
    private final String source;

    Boundary(String source) {
      this.source = source;
    }

    Object proxy(Object target, boolean isPluginCode) {
      return Proxy.newProxyInstance(
          classes,
          shapeOf(target).interfaces().toArray(Class<?>[]::new),
          new Calls(target, isPluginCode));
    }

    private Object toServer(Object value, Class<?> declared) {
      Calls calls = callsOf(value);
      if (calls != null) {
        return calls.isPluginCode ? value : calls.target;
      }
      return switch (value) {
        case Optional<?> optional -> optional.map(each -> toServer(each, Object.class));
        case AccessPlugin.Parts(AccessControl control, Authenticator logins) ->
            new AccessPlugin.Parts(
                (AccessControl) proxy(control, true), (Authenticator) proxy(logins, true));
        default ->
            shapeOf(value).isPart() || declared.isAnnotationPresent(FunctionalInterface.class)
                ? proxy(value, true)
                : value;
      };
    }

    private Object toPlugin(Object value, Class<?> declared) {
      Calls calls = callsOf(value);
      if (calls != null) {
        return calls.loader.equals(classes) ? calls.target : value;
      }
      if (declared == PluginContext.class) {
        return new Context((PluginContext) value);
      }
      if (declared == CompletionStage.class) {
        return relay((CompletionStage<?>) value);
      }
      return declared.isInterface()
              && shapeOf(value).isService()
              && shapeOf(value).interfaces().contains(declared)
          ? proxy(value, false)
          : value;
    }

    /** Returns a copy of the stage whose callbacks run with the plugin's loader. */
    private <T> CompletionStage<T> relay(CompletionStage<T> stage) {
      CompletableFuture<T> copy = new CompletableFuture<>();
      var _ =
          stage.whenComplete((result, failure) ->
              with(
                  classes,
                  () ->
                      failure == null
                          ? copy.complete(result)
                          : copy.completeExceptionally(failure)));
      return copy;
    }

    /** The calls of one proxy. */
    private final class Calls implements InvocationHandler {
      private final Object target;
      private final boolean isPluginCode;
      private final ClassLoader loader;

      // The kernel compares views by identity to notice changes, so a view must keep its proxy.
      // Any caller reads and writes this field. A lost update costs one further permission check.
      private volatile @Nullable Object lastView;

      Calls(Object target, boolean isPluginCode) {
        this.target = target;
        this.isPluginCode = isPluginCode;
        this.loader = isPluginCode ? classes : SERVER;
      }

      @Override
      public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
          throws Throwable {
        if (method.getDeclaringClass() == Object.class) {
          return arguments != null
              ? arguments[0] != null && target.equals(unwrap(arguments[0]))
              : method.getName().equals("hashCode") ? target.hashCode() : toString();
        }
        if (arguments != null) {
          Class<?>[] types = method.getParameterTypes();
          for (int i = 0; i < types.length; i++) {
            if (arguments[i] != null && types[i].isInterface()) {
              arguments[i] =
                  isPluginCode
                      ? toPlugin(arguments[i], types[i])
                      : toServer(arguments[i], types[i]);
            }
          }
        }
        ClassLoader before = enter(loader);
        try {
          Object result = method.invoke(target, arguments);
          return result == null ? null : convert(result, method.getReturnType());
        } catch (InvocationTargetException e) {
          throw isPluginCode && e.getCause() instanceof NoClassDefFoundError missing
              ? MissingClass.explain(missing, "the plugin in '" + source + "'")
              : e.getTargetException();
        } finally {
          enter(before);
        }
      }

      /** Names the target without calling it, because its own description may hold a secret. */
      @Override
      public String toString() {
        return target.getClass().getNestHost().getName() + (isPluginCode ? " in " + source : "");
      }

      @SuppressWarnings("ReferenceEquality") // See lastView.
      private Object convert(Object result, Class<?> declared) {
        if (!isPluginCode) {
          return toPlugin(result, declared);
        }
        if (declared == AccessView.class) {
          Object view = lastView;
          if (view == null || unwrap(view) != result) {
            view = toServer(result, declared);
            lastView = view;
          }
          return view;
        }
        return declared.isInterface()
                || declared == Optional.class
                || declared == AccessPlugin.Parts.class
            ? toServer(result, declared)
            : result;
      }
    }

    /** The member's context, as the plugin sees it. */
    private final class Context implements PluginContext {
      private final PluginContext member;

      Context(PluginContext member) {
        this.member = member;
      }

      @Override
      public Settings settings() {
        return member.settings();
      }

      @Override
      public long heapBytes() {
        return member.heapBytes();
      }

      @Override
      public <T> List<T> all(Class<T> type) {
        return with(SERVER, () -> member.all(type)).stream()
            .map(each -> type.cast(toPlugin(each, type)))
            .toList();
      }
    }
  }
}
