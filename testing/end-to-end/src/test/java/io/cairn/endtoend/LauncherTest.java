// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.Member;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.server.config.Configuration;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import java.lang.reflect.Method;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The packaged server starts from any directory with an empty environment, however it is invoked.
 */
@Tag("slow")
final class LauncherTest {
  private static final Path LAUNCHER = ServerProcess.launcher();
  private static final Path BIN = parent(LAUNCHER);
  private static final Path HOME = parent(BIN);

  @TempDir Path scratch;

  @Test
  void versionIsPrintedWithoutEnvironment() throws Exception {
    var version = ServerProcess.run(List.of(LAUNCHER.toString(), "--version"));

    assertThat(version.exitCode()).isZero();
    assertThat(version.lines().getFirst()).isEqualTo("etcd Version: 3.7.1");
    assertThat(version.lines()).anyMatch(line -> line.matches("Cairn Version: [0-9].*"));
    assertThat(version.lines()).anyMatch(line -> line.matches("Cairn Release: R[0-9]+"));
  }

  /** Third-party distributions may omit the launcher. */
  @Test
  void versionIsPrintedWithoutLauncher() throws Exception {
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            "io.cairn.distribution.Main",
            "--version");

    var version = ServerProcess.run(scratch, Map.of(), command);

    assertThat(version.exitCode()).isZero();
    assertThat(version.lines()).startsWith("etcd Version: 3.7.1");
  }

  @Test
  void serverRunsWithoutAnyEnvironment() throws Exception {
    assertHelps(ServerProcess.run(help(LAUNCHER.toString())));
  }

  /** The JVM silently ignores a compile command whose method has been renamed. */
  @ParameterizedTest
  @ValueSource(strings = {"bin/cairnutl", "lib/java.options", "lib/server.options"})
  void methodsThatAreCompiledEarlyExist(String file) throws Exception {
    var commands =
        Pattern.compile("CompileThresholdScaling,([\\w.]+)::(\\w+),")
            .matcher(Files.readString(HOME.resolve(file)))
            .results();

    assertThat(commands)
        .isNotEmpty()
        .allSatisfy(command ->
            assertThat(Class.forName(command.group(1)).getDeclaredMethods())
                .extracting(Method::getName)
                .contains(command.group(2)));
  }

  @Test
  void launcherIsFoundByRelativePath() throws Exception {
    assertHelps(ServerProcess.run(HOME, Map.of(), help("bin/cairn")));
    assertHelps(ServerProcess.run(BIN, Map.of(), help("./cairn")));
  }

  /** In POSIX, {@code cd} looks up a relative path in CDPATH first, and prints the result. */
  @Test
  void searchPathOfTheShellDoesNotLeadAstray() throws Exception {
    Files.createDirectories(scratch.resolve("bin"));

    assertHelps(ServerProcess.run(HOME, Map.of("CDPATH", scratch.toString()), help("bin/cairn")));
  }

  @Test
  void launcherIsFoundThroughSymbolicLinks() throws Exception {
    Path link = Files.createSymbolicLink(scratch.resolve("link"), LAUNCHER);
    Path linkToLink = Files.createSymbolicLink(scratch.resolve("x"), Path.of("link"));

    assertHelps(ServerProcess.run(help(link.toString())));
    assertHelps(ServerProcess.run(help(linkToLink.toString())));
    assertHelps(ServerProcess.run(scratch, Map.of(), help("./x")));
  }

  @Test
  void launcherIsFoundInPath() throws Exception {
    Map<String, String> environment = Map.of("PATH", BIN.toString());

    assertHelps(
        ServerProcess.run(scratch, environment, List.of("/bin/sh", "-c", "exec cairn --help")));
  }

  @Test
  void javaOptionsForAllProgramsOfTheMachineAreNotTaken() throws Exception {
    Map<String, String> environment =
        Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseSerialGC", "JDK_JAVA_OPTIONS", "-XX:+UseParallelGC");

    assertHelps(ServerProcess.run(null, environment, help(LAUNCHER.toString())));
  }

  @Test
  void anotherCollectorCanBeChosen() throws Exception {
    Map<String, String> environment = Map.of("CAIRN_JAVA_OPTIONS", "-Xmx1g -XX:+UseSerialGC");

    assertHelps(ServerProcess.run(null, environment, help(LAUNCHER.toString())));
  }

  /** The launcher's copy starts {@code echo} in place of Java. In a shell, 0900 is not a number. */
  @ParameterizedTest
  @CsvSource({
    "0512M, 256",
    "0900m, 450",
    "1G, 512",
    "1.5Gi, 768",
    "0.75 GiB, 384",
    "'600MB ', 300",
    "614400Ki, 300",
    "536870912, 256",
    "1e9, 476",
    "1.074e+09, 512"
  })
  void heapIsHalfOfTheBudgetThatTheServerReads(String budget, long heapMegabytes) throws Exception {
    Path copy =
        Files.copy(LAUNCHER, Files.createDirectory(scratch.resolve("bin")).resolve("cairn"));
    Path java = Files.createDirectories(scratch.resolve("runtime/bin")).resolve("java");
    Files.createSymbolicLink(java, Path.of("/bin/echo"));
    String flag = "--memory-budget=" + budget;

    var ended = ServerProcess.run(List.of("/bin/sh", copy.toString(), flag));

    assertThat(ended.lines()).singleElement().asString().contains(" -Xmx" + heapMegabytes + "m ");
    assertThat(Configuration.read(List.of(flag), Map.of()).resolve().memoryBytes() >> 21)
        .isEqualTo(heapMegabytes);
  }

  /** The server prints the JVM's options and its version, so it opens no port. */
  @ParameterizedTest
  @CsvSource({
    "'memory-budget: 600M # a comment', UTF-8, --config-file f, 300",
    "'{\"name\": \"a\", \"Memory-Budget\": 1.074e+09}', UTF-16, -config-file=f, 512",
    "'memory-budget: 600M', UTF-8, --memory-budget=1G, 512",
    "'memory-budget: 600M', UTF-8, '', 300",
    "'memory-budget: 0', UTF-8, '', 64",
    "'memory-budget: 100T', UTF-8, '', 64",
    "'memory-budget: [', UTF-8, '', 64"
  })
  @Tag("soak")
  void heapFollowsTheConfigurationFile(
      String content, Charset charset, String flags, long initialMegabytes) throws Exception {
    Files.writeString(scratch.resolve("f"), content, charset);
    Map<String, String> environment =
        Map.of(
            "CAIRN_JAVA_OPTIONS",
            "-XX:+PrintCommandLineFlags",
            flags.contains("config-file") ? "UNUSED" : "ETCD_CONFIG_FILE",
            "f");

    var ended =
        ServerProcess.run(
            scratch,
            environment,
            List.of("/bin/sh", "-c", "exec \"$0\" --version " + flags, LAUNCHER.toString()));

    assertThat(ended.exitCode()).isZero();
    assertThat(ended.lines().getFirst()).contains("InitialHeapSize=" + (initialMegabytes << 20));
  }

  /** A POSIX shell starts a script's background commands with SIGINT ignored. */
  @Test
  @Tag("soak")
  void serverInTheBackgroundOfAScriptStopsByInterruptOnly() throws Exception {
    String script =
        """
        "$0" --data-dir="$1" --listen-client-urls=http://127.0.0.1:0 \
          --advertise-client-urls=http://127.0.0.1:0 --listen-peer-urls=http://127.0.0.1:0 \
          >"$1.log" 2>&1 &
        until grep -qs 'ready to serve' "$1.log"; do kill -s 0 $! || exit; done
        kill -s USR1 $!
        kill -s ALRM $!
        kill -s INT $!
        wait $!
        echo "ended by $(kill -l $?)"
        """;

    var ended =
        ServerProcess.run(
            scratch,
            Map.of(),
            List.of("/bin/sh", "-c", script, absolute(LAUNCHER), absolute(scratch) + "/data"));

    assertThat(ended.lines()).containsExactly("ended by INT");
  }

  @Test
  @Tag("soak")
  void localClusterIsFoundThroughASymbolicLinkAndSaysWhyAMemberEnds() throws Exception {
    Path link =
        Files.createSymbolicLink(
            scratch.resolve("link"), Path.of(absolute(BIN.resolve("cairn-local-cluster"))));
    Map<String, String> environment = Map.of("PATH", "/usr/bin:/bin");

    var help = ServerProcess.run(scratch, environment, List.of(link.toString(), "--help"));
    // This log level suppresses the members' readiness message.
    List<String> start = List.of(link.toString(), "data", "--backend=clay", "--log-level=error");
    var ended = ServerProcess.run(scratch, environment, start);

    assertThat(help.exitCode()).isZero();
    assertThat(help.lines().getFirst()).startsWith("Usage: cairn-local-cluster");
    assertThat(ended.exitCode()).isEqualTo(1);
    assertThat(ended.lines()).anyMatch(line -> line.contains("no storage backend 'clay'"));
  }

  /** A member binds its ports before it opens its data, so the ports do not show readiness. */
  @Test
  void localClusterTakesReadinessFromTheLogs() throws Exception {
    Files.copy(BIN.resolve("cairn-local-cluster"), scratch.resolve("cluster"));
    Path member =
        Files.writeString(
            scratch.resolve("cairn"),
            """
            #!/bin/sh
            echo 'ready to serve client requests'
            read -r _ <>exit
            """);
    assertThat(member.toFile().setExecutable(true)).isTrue();
    // The members block on the pipe until the script has printed its first line.
    String script =
        """
        mkfifo exit && exec 3<>exit
        sh ./cluster data 2>&1 | { read -r line; echo "$line"; printf '\\n\\n\\n' >&3; cat; }
        """;

    var ended =
        ServerProcess.run(
            scratch, Map.of("PATH", "/usr/bin:/bin"), List.of("/bin/sh", "-c", script));

    assertThat(ended.lines().getFirst()).startsWith("three members serve clients");
    assertThat(ended.lines()).anyMatch(line -> line.matches("m2 has exited.*data/m2.log.*"));
  }

  /** The stand-in members only log their flags, so no port is opened. */
  @Test
  void localClusterUsesThePortsThatItIsGiven() throws Exception {
    Files.copy(BIN.resolve("cairn-local-cluster"), scratch.resolve("cluster"));
    Path member =
        Files.writeString(
            scratch.resolve("cairn"),
            """
            #!/bin/sh
            echo "ready to serve client requests: $*"
            read -r _ <>exit
            """);
    assertThat(member.toFile().setExecutable(true)).isTrue();
    String script =
        """
        sh ./cluster --port 65531 data 2>&1
        mkfifo exit && exec 3<>exit
        sh ./cluster data --port=4000 --x | { read -r _; printf '\\n\\n\\n' >&3; cat; }
        """;

    var ended =
        ServerProcess.run(
            scratch, Map.of("PATH", "/usr/bin:/bin"), List.of("/bin/sh", "-c", script));

    assertThat(String.join("\n", ended.lines()))
        .contains("--port", "65530", "'65531'")
        .contains("http://127.0.0.1:4000,http://127.0.0.1:4001,http://127.0.0.1:4002 ");
    assertThat(scratch.resolve("data/m2.log"))
        .content()
        .contains(
            "--listen-client-urls http://127.0.0.1:4001 ",
            "--listen-peer-urls http://127.0.0.1:4004 ",
            "m1=http://127.0.0.1:4003,")
        .endsWith(" --x\n");
  }

  /** With an invalid backend, the members exit before they open a port. */
  @Test
  @Tag("soak")
  void localClusterRenewsCertificatesThatEndSoon() throws Exception {
    List<String> start =
        List.of(absolute(BIN.resolve("cairn-local-cluster")), "--tls", "data", "--backend=clay");
    Path certs = scratch.resolve("data/certs");
    var _ = ServerProcess.run(scratch, Map.of("PATH", "/usr/bin:/bin"), start);
    byte[] member = Files.readAllBytes(certs.resolve("member.crt"));
    CertificateAuthority.read(certs.resolve("ca.crt"), certs.resolve("ca.key"))
        .issue("client", List.of(), Purpose.CLIENT, 0)
        .write(certs.resolve("client.crt"), certs.resolve("client.key"));

    var again = ServerProcess.run(scratch, Map.of("PATH", "/usr/bin:/bin"), start);

    assertThat(again.lines()).contains("wrote data/certs/client.crt and its key");
    assertThat(certs.resolve("member.crt")).hasBinaryContent(member);
  }

  private static String absolute(Path path) {
    return path.toAbsolutePath().normalize().toString();
  }

  @ParameterizedTest
  @CsvSource({
    "0::/, memory.max, 400, 1200",
    "0::/a.slice/b.service, a.slice/memory.max, 2048, 2048",
    "0::/a.slice/b.service, a.slice/b.service/memory.high, 1024, 1536",
    "4:memory:/hidden, memory/memory.limit_in_bytes, 2048, 2048"
  })
  void heapFollowsEachKindOfLimit(String group, String file, long limit, long eightHeaps)
      throws Exception {
    Files.createDirectories(scratch.resolve(file).getParent());
    Files.writeString(scratch.resolve(file), (limit << 20) + "\n");
    Files.writeString(scratch.resolve("groups"), group + "\n");
    Path copy =
        Files.writeString(
            scratch.resolve("cairn"),
            Files.readString(LAUNCHER)
                .replace("/sys/fs/cgroup", ".")
                .replace("/proc/self/cgroup", "groups")
                .replace("\"$java\"", "/bin/echo"));

    var ended = ServerProcess.run(scratch, Map.of(), List.of("/bin/sh", copy.toString()));

    assertThat(ended.lines().getFirst()).contains("-XX:MaxRAM=" + eightHeaps + "m ");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux's /proc")
  void processHasTheNameOfTheServer() throws Exception {
    try (ServerProcess server = ServerProcess.start(ServerProcess.Kind.CAIRN, scratch)) {
      assertThat(Path.of("/proc/" + server.pid() + "/comm")).hasContent("cairn");
    }
  }

  @Test
  void javaSizesTheHeapWhereNoFileShowsTheMemory() throws Exception {
    Path copy =
        Files.writeString(
            scratch.resolve("cairn"),
            Files.readString(LAUNCHER)
                .replace("/proc/", "missing/")
                .replace("\"$java\"", "/bin/echo"));

    var ended =
        ServerProcess.run(
            scratch, Map.of("CAIRN_JAVA_OPTIONS", ""), List.of("/bin/sh", copy.toString()));

    assertThat(ended.lines().getFirst()).contains("MaxRAMPercentage=").doesNotContain("MaxRAM=");
  }

  /** JNI has an encoding of its own for characters above U+FFFF. */
  @ParameterizedTest
  @ValueSource(strings = {"rocksdb", "lmdb", "sqlite"})
  @Tag("soak")
  void namesNeedNotBeAscii(String backend) throws Exception {
    Path dataDir = scratch.resolve("données ü-雪-\uD83D\uDD27-100%?");

    try (ServerProcess server =
            ServerProcess.start(
                ServerProcess.Kind.CAIRN, "mémbre", dataDir, "--backend=" + backend);
        GrpcClient client = new GrpcClient(server.port())) {
      List<Member> members =
          client.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList();

      assertThat(members).singleElement().extracting(Member::getName).isEqualTo("mémbre");
      assertThat(dataDir.resolve("member")).isDirectory();
      assertThat(server.log()).contains("/données ü-雪-\\ud83d\\udd27-100%?\"");
      assertThat(server.log()).containsPattern("\"release\":\"R[0-9]+\"");
    }
  }

  private static List<String> help(String program) {
    return List.of(program, "--help");
  }

  private static void assertHelps(ServerProcess.Ended ended) {
    assertThat(ended.exitCode()).as("%s", ended).isZero();
    assertThat(ended.lines().getFirst()).isEqualTo("Usage:");
  }

  private static Path parent(Path path) {
    Path parent = path.getParent();
    if (parent == null) {
      throw new IllegalStateException("'" + path + "' lies nowhere");
    }
    return parent;
  }
}
