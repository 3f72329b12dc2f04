// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apigrpc.GrpcPlugin;
import io.cairn.apihttp.HttpPlugin;
import io.cairn.authrbac.RbacPlugin;
import io.cairn.backendmemory.MemoryBackend;
import io.cairn.consensusraft.runtime.RaftPlugin;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.internal.coordination.Locks;
import io.cairn.networkgrpc.GrpcNetworkPlugin;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which classes a drop-in sees, and which context loader its code runs with. */
@Tag("slow")
final class IsolationTest {
  private final TestJars jars;

  IsolationTest(@TempDir Path scratch) throws IOException {
    jars = new TestJars(scratch);
    Files.createDirectory(jars.plugins());
  }

  @Test
  void eachPluginSeesItsOwnVersionOfALibrary() throws Exception {
    jars.write("a.jar", reporting("a", "Library.version()"), library("bundled in a"));
    jars.write("b/b.jar", reporting("b", "Library.version()"), library("in the directory b"));
    jars.write("c.jar", reporting("c", "Library.version()"));
    jars.write("library.jar", library("loose"));

    assertThat(reports()).containsExactly("bundled in a", "in the directory b", "loose");
    assertThat(load().warnings()).isEmpty();

    jars.write("library-2.jar", library("also loose"));
    Files.createDirectory(jars.plugins().resolve("empty"));
    assertThat(load().warnings())
        .satisfiesExactly(
            conflict ->
                assertThat(conflict).contains("library.jar", "library-2.jar", "Library.class"),
            ignored -> assertThat(ignored).contains("empty"));
  }

  /** The server must recognize the calls of a lock, also if their transport is a drop-in. */
  @Test
  void pluginGetsTheServersOwnLocks() throws Exception {
    jars.write(
        "p.jar",
        reporting("p", "Class.forName(\"%s\").hashCode()".formatted(Locks.class.getName())));

    assertThat(reports()).containsExactly(Integer.toString(Locks.class.hashCode()));
  }

  @Test
  void extensionsFindEachOtherByTheTypesOfLooseJars() throws Exception {
    jars.write("z.jar", reporting("z", "\"found\""));
    jars.write("loose.jar", reporting("loose", "context.get(z.class).get()"));
    jars.write("apart/apart.jar", reporting("apart", "context.get(z.class).get()"));

    assertThat(reports()).containsExactly("found", "found", "found");
  }

  @Test
  void eachPluginGetsItsOwnJdbcDriver() throws Exception {
    for (String name : List.of("a", "b")) {
      Path jar =
          jars.write(
              name + "/plugin.jar",
              reporting(
                  name,
                  "java.sql.DriverManager.getDriver(\"jdbc:sqlite:\").getClass().getClassLoader().getName()"));
      Files.createSymbolicLink(
          jar.resolveSibling("driver.jar"), TestJars.locationOf(org.sqlite.JDBC.class));
    }

    assertThat(reports()).containsExactly("plugin a", "plugin b");
  }

  @Test
  void everyCallIntoAPluginHasItsLoader() throws Exception {
    jars.write(
        "p/p.jar",
        TestJars.plugin(
            "p",
            Kind.EXTENSION,
            "ExtensionPlugin, Extension, HealthCheck, MetricSource, Supplier<Object>",
            """
            final Map<String, CompletableFuture<String>> seen = new ConcurrentHashMap<>();
            { see("constructor"); }
            void see(String call) {
              of(call).complete(Thread.currentThread().getContextClassLoader().getName());
            }
            CompletableFuture<String> of(String call) {
              return seen.computeIfAbsent(call, _ -> new CompletableFuture<>());
            }
            public Object get() {
              return Stream.of("constructor check create lane timer watch future health metrics stop".split(" "))
                  .filter(call -> !of(call).join().equals("plugin p")).toList();
            }
            public void check(Settings settings) { see("check"); }
            public Optional<Extension> create(PluginContext context) {
              see("create");
              Lane lane = context.scheduler().lane("p");
              lane.execute(() -> see("lane"));
              context.scheduler().after(1, lane, () -> see("timer"));
              return Optional.of(this);
            }
            public void start(StoreService store) {
              store.watch().open(Caller.LOCAL, () -> see("watch")).create(
                  WatchRequest.of(KeyRange.single(Bytes.utf8("k")), 0));
              store.lease().grant(Caller.LOCAL, 0, 60).whenComplete((_, _) -> see("future"));
            }
            public List<Problem> problems() { see("health"); return List.of(); }
            public void collect(MetricSink sink) { see("metrics"); }
            public void stop() {
              Stream.of("timer", "watch", "future").forEach(call -> of(call).join());
              see("stop");
            }
            """));
    ClassLoader before = Thread.currentThread().getContextClassLoader();

    assertThat(reports()).containsExactly("[]");
    assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(before);
  }

  @Test
  void routeIsServedWithItsLoader() throws Exception {
    jars.write(
        "p/p.jar",
        TestJars.plugin(
            "p",
            Kind.ROUTE,
            "RoutePlugin",
            """
            public Optional<Routes> create(PluginContext context) {
              return Optional.of(Routes.of(new Route.Http("GET", "/loader", (_, _) ->
                  RouteResponse.text(Thread.currentThread().getContextClassLoader().getName()))));
            }
            """));

    try (EmbeddedServer server = start(new HttpPlugin());
        InputStream body = server.clientUrl().resolve("/plugins/p/loader").toURL().openStream()) {
      assertThat(body).hasContent("plugin p");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "public p()",
        "public void check(Settings s)",
        "public void start(StoreService s)"
      })
  void missingClassStopsTheStart(String method) throws Exception {
    Path library = jars.write("library.jar", library("absent"));
    jars.write(
        "p/p.jar",
        TestJars.plugin(
            "p",
            Kind.EXTENSION,
            "ExtensionPlugin, Extension",
            """
            public Optional<Extension> create(PluginContext context) { return Optional.of(this); }
            %s { Library.version(); }
            """
                .formatted(method)));
    Files.delete(library);

    assertThatThrownBy(this::start)
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("p.jar", "class Library");
  }

  @Test
  void missingClassIsNamedAfterTheStart() throws Exception {
    Path library = jars.write("library.jar", library("absent"));
    jars.write(
        "p/p.jar",
        TestJars.plugin(
            "p",
            Kind.LOGIN,
            "LoginPlugin",
            """
            public Optional<PasswordCheck> create(PluginContext context) {
              return Optional.of((_, _) -> { Library.version(); return Optional.empty(); });
            }
            """));
    Files.delete(library);
    Observer observer = new Observer();
    start(List.of("--root-password=secret", "--bcrypt-cost=4"), observer, new RbacPlugin()).close();
    PasswordCheck check = observer.context.join().get(PasswordCheck.class);

    assertThatThrownBy(() -> check.check("ann", "secret"))
        .hasMessageContainingAll("p.jar", "class Library");
  }

  /** A plugin's class loader makes no difference here, so the test wraps a built-in plugin. */
  @Test
  void unchangedAccessViewKeepsItsIdentity() throws Exception {
    Observer observer = new Observer();
    Plugin access =
        new ContextSwitch(new PluginLoader(jars.plugins(), List.of(), null))
            .around(new RbacPlugin(), "rbac.jar");

    try (EmbeddedServer server = start(observer, access)) {
      AccessControl control = observer.context.join().get(AccessControl.class);
      AccessView before = control.view();
      assertThat(control.view()).isSameAs(before);

      var _ =
          server
              .store()
              .auth()
              .execute(Caller.LOCAL, new AuthRequest.RoleAdd("r"))
              .toCompletableFuture()
              .join();
      assertThat(((AccessDirectory) control.view()).listRoles()).containsExactly("r");
    }
  }

  @Test
  void packagesOfOptionalJdkModulesAreKnown() {
    List<String> unknown = new ArrayList<>();
    for (Module module : ModuleLayer.boot().modules()) {
      module.getPackages().stream()
          .filter(module::isExported)
          .forEach(name ->
              MissingClass.findModule(name + ".Some")
                  .ifPresentOrElse(
                      found -> assertThat(found).as(name).isEqualTo(module.getName()),
                      () -> unknown.add(module.getName())));
    }

    assertThat(unknown)
        .as("the modules that every distribution has")
        .isSubsetOf(
            "java.base",
            "java.logging",
            "java.management",
            "java.naming",
            "java.net.http",
            "java.security.jgss",
            "java.security.sasl",
            "java.smartcardio",
            "java.sql",
            "java.transaction.xa",
            "java.xml",
            "java.xml.crypto",
            "jdk.management",
            "jdk.net",
            "jdk.security.jgss",
            "jdk.unsupported");
  }

  @Test
  void looseJarWinsOverTheSamePluginInASubdirectory() throws Exception {
    jars.write("a-2.jar", reporting("a", "Library.version()"), library("current"));
    jars.write("old/a-1.jar", reporting("a", "Library.version()"), library("previous"));
    jars.write("other/b.jar", reporting("b", "Library.version()"), library("only here"));

    assertThat(reports()).containsExactly("current", "only here");
    assertThat(load().warnings()).singleElement().asString().contains("a-1.jar", "a-2.jar");
  }

  private static String library(String version) {
    return "public class Library { public static String version() { return \"%s\"; } }"
        .formatted(version);
  }

  /** An extension that evaluates an expression when it is created, and supplies the value. */
  private static String reporting(String name, String expression) {
    return TestJars.plugin(
        name,
        Kind.EXTENSION,
        "ExtensionPlugin, Extension, Supplier<Object>",
        """
        Object value;
        public Object get() { return value; }
        public Optional<Extension> create(PluginContext context) {
          try { value = %s; } catch (Exception e) { throw new IllegalStateException(e); }
          return Optional.of(this);
        }
        """
            .formatted(expression));
  }

  private Plugins load() {
    return Plugins.of(List.of(new DropIns())).withDropIns(Optional.of(jars.plugins()));
  }

  /** Runs a member, and returns what its extensions supply afterwards. */
  private List<String> reports() throws StartException {
    Observer observer = new Observer();
    start(observer).close();
    PluginContext context = observer.context.join();
    var _ = context.get(PluginRegistry.class).health();
    var sink =
        (MetricSink)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MetricSink.class}, (_, _, _) -> null);
    context.get(MetricRegistry.class).collect(sink, (_, _) -> {});
    return context.all(Supplier.class).stream().map(each -> String.valueOf(each.get())).toList();
  }

  private EmbeddedServer start(Plugin... more) throws StartException {
    return start(List.of(), more);
  }

  private EmbeddedServer start(List<String> options, Plugin... more) throws StartException {
    Distribution smallest =
        () ->
            Set.of(
                new DropIns(),
                new GrpcNetworkPlugin(),
                new GrpcPlugin(),
                new MemoryBackend(),
                new RaftPlugin());
    List<String> all = new ArrayList<>(options);
    all.add("--data-dir=" + jars.scratch().resolve("data"));
    all.add("--plugins-dir=" + jars.plugins());
    all.add("--log-level=fatal");
    return EmbeddedServer.start(smallest.with(more), all.toArray(String[]::new));
  }

  /** Gives the test the member's context. */
  private static final class Observer implements ExtensionPlugin {
    final CompletableFuture<PluginContext> context = new CompletableFuture<>();

    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of("observer", Kind.EXTENSION, PluginDescriptor.SPI_VERSION, "");
    }

    @Override
    public Optional<Extension> create(PluginContext member) {
      context.complete(member);
      return Optional.empty();
    }
  }
}
