// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.JarOfBackend;
import io.cairn.conformancetests.StorageKit;
import io.cairn.conformancetests.TunedBackend;
import io.cairn.conformancetests.consensus.ConsensusKit;
import io.cairn.conformancetests.powercut.PowerCuts;
import io.cairn.conformancetests.report.ChildJvm;
import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.transport.TransportFixture;
import io.cairn.conformancetests.transport.TransportKit;
import io.cairn.spi.transport.Transport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the program as users do, but inside the test process. */
@Tag("slow")
final class RunnerTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir Path directory;

  @BeforeEach
  void drawOneSeed() {
    System.setProperty("cairn.seeds", "1");
    System.setProperty("cairn.shrink.seconds", "0");
  }

  /** The real runner has its own process, so it does not clean up. */
  @AfterEach
  void clearRunnerProperties() {
    System.clearProperty("cairn.seeds");
    System.clearProperty("cairn.shrink.seconds");
    System.clearProperty("cairn.seed");
    System.clearProperty(Level.PROPERTY);
  }

  @Test
  @Tag("soak")
  void aRightBackendInAJarEndsWithZero() throws Exception {
    Path jar = JarOfBackend.write(directory.resolve("right.jar"), null);
    Path json = directory.resolve("reports/report.json");
    Path html = directory.resolve("reports/report.html");

    int exit = run("storage", "--jar", jar, "--json", json, "--html=" + html, "--power-cuts=10");

    assertThat(exit).as(this::output).isZero();
    assertThat(lines().getLast())
        .startsWith("CONFORMANT: storage, backend 'model' (18 passed, ")
        .contains("2 not applicable", "1 not tested", "files of an earlier build")
        .contains("not tried: level full");
    assertThat(Files.readString(json)).contains("\"conformant\":true", "\"rule\":\"S13\"");
    assertThat(Files.readString(html))
        .contains(
            "CONFORMANT",
            "Cairn version",
            "SPI version",
            "platform",
            "durable",
            "SHA-256 of right.jar")
        .contains(
            HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar))));
    assertThat(output())
        .contains(PowerCuts.areAvailable() ? "10 power cuts in 1 histories" : "power cuts (strace");
  }

  @Test
  @Tag("soak")
  void aWrongBackendInAJarEndsWithOneAndItsRule() throws IOException {
    Path jar = JarOfBackend.write(directory.resolve("wrong.jar"), "S3_DELETIONS_GO_FIRST");
    Path json = directory.resolve("report.json");

    int exit = run("storage", "--jar", jar, "--json", json, "--level", "smoke", "--power-cuts=0");

    assertThat(exit).as(this::output).isEqualTo(1);
    assertThat(lines().getLast())
        .containsPattern("^NOT CONFORMANT: storage, backend 'model' breaks (S2, )?S3")
        .contains("failed", "power cuts (turned off)");
    assertThat(output()).contains("mutationsApplyInOrder");
    assertThat(Files.readString(json))
        .contains("\"conformant\":false", "\"rule\":\"S3\",\"demand\":\"MUST\"");
  }

  @Test
  @Tag("soak")
  void stoppedKitWritesTheReportThatItHas() throws Exception {
    Path jar = JarOfBackend.write(directory.resolve("right.jar"), null);
    Path json = directory.resolve("report.json");
    Path text = directory.resolve("report.txt");
    List<String> command = new ArrayList<>(ChildJvm.command(Main.class));
    command.addAll(List.of("storage", "--jar=" + jar, "--json=" + json, "--effort=999999"));
    Process kit = new ProcessBuilder(command).redirectOutput(text.toFile()).start();

    try {
      // By then, the quick tests of some rules have finished.
      assertThat(kit.errorReader().lines().anyMatch(line -> line.startsWith("[6/"))).isTrue();
    } finally {
      var _ = kit.toHandle().destroy();
    }

    assertThat(kit.waitFor()).isNotZero();
    assertThat(Files.readAllLines(text).getLast())
        .startsWith("STOPPED: storage")
        .contains("not tested")
        .doesNotContain("(0 passed", "failed");
    assertThat(json).content().contains("\"conformant\":false", "because the kit was stopped");
  }

  @Test
  void optionsReachChildProcessesAndTheReport() throws IOException {
    Path jar =
        JarOfBackend.write(directory.resolve("tuned.jar"), null, TunedBackend.class.getName());

    int exit =
        run(
            "storage",
            "--jar",
            jar,
            "--rule=S9",
            "--option",
            "tuned-page-bytes=4KiB",
            "--option=tuned-key=hidden",
            "--option=tuned-url=a://ann:hidden@b");

    assertThat(exit).as(this::output).isZero();
    assertThat(output())
        .containsPattern("S9 +MUST +passed")
        .contains("--tuned-page-bytes: 4096", "--tuned-verify: false (default)")
        .doesNotContain("hidden");
    refused("no option 'page'", "storage", "--jar", jar, "--option=page=1");
    refused("NAME=VALUE", "storage", "--jar", jar, "--option=tuned-verify");
    refused("'tuned-verify'", "storage", "--jar", jar, "--option=tuned-verify=perhaps");
    refused("must be positive", "storage", "--jar", jar, "--option=tuned-page-bytes=0");
  }

  /** A fixture whose library is missing. */
  public static final class IncompleteFixture implements TransportFixture {
    @Override
    public Transport transport() {
      throw new NoClassDefFoundError("com/example/Library");
    }
  }

  /** Stands for the test class of a project, which need not be public. */
  private static final class ProjectSuite {
    @TempDir Path files;

    @SuppressWarnings("UnusedMethod") // The kit finds it by reflection.
    TransportFixture fixture() {
      assertThat(files).isDirectory();
      return new IncompleteFixture();
    }
  }

  @Test
  void fixtureIsTakenFromATestClass() {
    refused("com/example/Library", "transport", "--fixture", ProjectSuite.class.getName());
  }

  @Test
  void startFailureIsOneLine() throws IOException {
    Path noise = Files.writeString(directory.resolve("noise.jar"), "this is not a jar");
    Path empty = Files.createDirectories(directory.resolve("empty"));
    Path right = JarOfBackend.write(directory.resolve("right.jar"), null);
    Path foreign =
        JarOfBackend.write(directory.resolve("other.jar"), "P2_MADE_FOR_ANOTHER_VERSION");
    Path lost = JarOfBackend.write(directory.resolve("lost.jar"), null, "com.example.Nowhere");

    refused("'--jar' is required", "storage");
    refused("cannot read '", "storage", "--jar", directory.resolve("absent.jar"));
    refused("is not a jar", "storage", "--jar", noise);
    refused("has no jars", "storage", "--jar", empty);
    refused(
        "unknown storage backend 'x'; the backends are [model]",
        "storage",
        "--jar",
        right,
        "--backend=x");
    refused("built for version 17", "storage", "--jar", foreign);
    refused("com.example.Nowhere", "storage", "--jar", lost);
    refused("'--level' must be 'smoke' or 'full', not 'all'", "storage", "--level", "all");
    refused("'--seed' must be a number", "storage", "--seed", "x");
    refused("unknown option '--jars'; the options are [--backend,", "storage", "--jars", right);
    refused("option '--jar'", "storage", "--jar");
    refused("'x.jar'", "storage", "x.jar");
    refused("'--power-cuts' must be a number", "storage", "--jar", right, "--power-cuts=-1");
    refused("has no jars", "transport", "--jar", empty, "--fixture", "Any");
    refused(
        "com/example/Library; add the missing library",
        "transport",
        "--fixture",
        IncompleteFixture.class.getName());
    refused("unknown kit 'stores'; the kits are [", "stores");
    refused("cannot write the report to", "storage", "--jar", right, "--html", directory);
    refused("cannot write the report to", "storage", "--jar", right, "--json", noise + "/x.json");
    refused("option '--fixture' is required", "consensus", "--jar", right);
    refused("no class 'com.example.Nowhere'", "consensus", "--fixture", "com.example.Nowhere");
    refused("is not a ConsensusFixture", "consensus", "--fixture", "java.lang.String");
    refused("is not a TransportFixture", "transport", "--fixture", "java.lang.Object");
  }

  @Test
  void helpNamesEveryKitAndOption() {
    assertThat(run("--help")).isZero();

    assertThat(output()).contains("storage: ", "--jar PATH", "--level LEVEL", "exit code: 0");
  }

  @Test
  void nothingAskedIsAMistake() {
    assertThat(run()).isEqualTo(2);
  }

  private void refused(String because, Object... arguments) {
    out.reset();
    err.reset();

    int exit = run(arguments);

    assertThat(exit).as(because).isEqualTo(2);
    assertThat(out.toString(StandardCharsets.UTF_8)).isEmpty();
    assertThat(err.toString(StandardCharsets.UTF_8).lines().toList())
        .as(because)
        .singleElement()
        .asString()
        .contains(because);
  }

  private int run(Object... arguments) {
    List<String> words = List.of(arguments).stream().map(Object::toString).toList();
    return new Runner(
            List.of(new StorageKit(), new ConsensusKit(), new TransportKit()),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8))
        .run(words);
  }

  private String output() {
    return out.toString(StandardCharsets.UTF_8) + err.toString(StandardCharsets.UTF_8);
  }

  private List<String> lines() {
    return out.toString(StandardCharsets.UTF_8).lines().toList();
  }
}
