// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.packaging.Library.License;
import io.cairn.packaging.Recipe.Format;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.cyclonedx.Version;
import org.cyclonedx.model.Bom;
import org.cyclonedx.model.Component;
import org.cyclonedx.model.Dependency;
import org.cyclonedx.parsers.JsonParser;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The real jlink and training run are covered by the default distribution and its tests. */
final class AssemblyTest {
  private static final String TRAINING = "the training run";

  @TempDir Path scratch;

  private final List<Library> libraries = new ArrayList<>();
  private final List<String> runs = new ArrayList<>();
  private final Map<String, List<Library>> plugins = new TreeMap<>();
  private final Map<String, List<Library>> tools = new TreeMap<>();
  private final List<String> listing =
      new ArrayList<>(List.of("storage a", "consensus b", "transport c", "network d"));
  private Optional<Path> foreignJdk = Optional.empty();
  private List<String> warnings = List.of();
  private boolean trainingFails;

  @BeforeEach
  void createProject() throws IOException {
    installJdk("25.0.1+8");
    Files.writeString(scratch.resolve("plugin.jar"), "plugin");
    add("com.example", "store", "Store.class");
  }

  @Test
  void jarsAreShippedAsPublished() throws Exception {
    Library signed = add("org.example", "codec", "META-INF/KEY.SF", "darwin/libcodec.dylib");

    assemble(Format.NONE);

    assertThat(home("lib/codec-1.jar")).hasSameBinaryContentAs(signed.jar());
    try (JarFile index = new JarFile(home("lib/cairn.jar").toFile())) {
      assertThat(index.getManifest().getMainAttributes().getValue("Class-Path"))
          .isEqualTo("store-1.jar codec-1.jar");
    }
  }

  @Test
  void bouncyCastleLosesItsSignatureUnlessTheRuntimeDemandsIt() throws Exception {
    Library signed =
        add("org.bouncycastle", "bcprov-jdk18on", "META-INF/BC.SF", "META-INF/BC.DSA", "Der.class");

    assemble(Format.NONE);

    try (ZipFile jar = new ZipFile(home("lib/bcprov-jdk18on-1.jar").toFile())) {
      assertThat(jar.stream().map(ZipEntry::getName)).containsExactly("Der.class");
    }
    assertThat(home("share/sbom.cdx.json"))
        .content()
        .contains(FileTrees.sha256(signed.jar()), CacheObstacle.SIGNATURE.note());

    Files.writeString(
        scratch.resolve("release"),
        "IMPLEMENTOR=\"Oracle Corporation\"",
        StandardOpenOption.APPEND);
    assemble(Format.NONE);

    assertThat(home("lib/bcprov-jdk18on-1.jar")).hasSameBinaryContentAs(signed.jar());
  }

  @Test
  void manifestLosesOnlyItsDigests() throws IOException {
    String main = "Manifest-Version: 1.0\r\nMulti-Release: true\r\n\r\n";
    byte[] signed = (main + "Name: Der.class\r\nSHA-256-Digest: AA==\r\n\r\n").getBytes(UTF_8);

    assertThat(CacheObstacle.SIGNATURE.removeFrom(JarFile.MANIFEST_NAME, signed).orElseThrow())
        .asString(UTF_8)
        .isEqualTo(main);
  }

  @Test
  void onlyCairnsJarsAreLeftForXzToCompress() throws Exception {
    Library foreign = add("org.example", "codec", "Codec.class");
    add("io.cairn", "kernel", "Store.class");

    ClassPath.write(recipe(Format.XZ), home("lib"));

    assertThat(home("lib/kernel-1.jar")).content(UTF_8).contains("content of Store.class");
    assertThat(home("lib/codec-1.jar")).hasSameBinaryContentAs(foreign.jar());
  }

  @Test
  void needsOfTheRuntimeAreStated() throws Exception {
    assemble(Format.NONE);
    assertThat(warnings).isEmpty();
    Files.writeString(home("runtime/libjli.so"), "\0libz.so.1\0GLIBC_2.38\0GLIBC_2.4\0");

    assemble(Format.DIRECTORY);

    assertThat(warnings).singleElement().asString().contains("glibc 2.38", "zlib");
    assertThat(home("share/REQUIREMENTS.txt")).content().contains("libc6 (>= 2.38)", "zlib1g");
  }

  @Test
  void knownJarKeepsOnlyTheNativeLibraryOfThisPlatform() throws Exception {
    Library rocks =
        add("org.rocksdb", "rocksdbjni", "Db.class", "librocksdbjni-linux64.so", "rocks.dll");

    assemble(Format.NONE);

    try (ZipFile jar = new ZipFile(home("lib/rocksdbjni-1.jar").toFile())) {
      assertThat(jar.stream().map(ZipEntry::getName)).containsExactly("Db.class");
    }
    assertThat(FileTrees.list(home("lib/native")))
        .containsExactly(home("lib/native/librocksdbjni-linux64.so"));
    Component component = component("rocksdbjni");
    assertThat(component.getHashes().get(0).getValue())
        .isEqualTo(FileTrees.sha256(home("lib/rocksdbjni-1.jar")));
    assertThat(home("share/sbom.cdx.json"))
        .content()
        .containsSubsequence("pedigree", FileTrees.sha256(rocks.jar()));
  }

  @Test
  void sbomAndReportNameTheCodeInsideJars() throws Exception {
    add("org.rocksdb", "rocksdbjni", "META-INF/maven/org.example/shaded/pom.properties");

    assemble(Format.NONE);

    assertThat(component("shaded").getPurl()).isEqualTo("pkg:maven/org.example/shaded");
    assertThat(component("zstd").getVersion()).as("in an unknown release of RocksDB").isNull();
    assertThat(home("share/THIRD-PARTY.txt")).content().contains("zstd: BSD-3-Clause");
  }

  @Test
  void versionsInsideThisBuildsRocksDbAreKnown() throws IOException {
    String version = Files.readString(Path.of("../../pom.xml")).split("</?rocksdb.version>", -1)[1];

    assertThat(
            NativeCode.in(
                new Library(
                    "org.rocksdb", "rocksdbjni", version, "", scratch, List.of(), List.of())))
        .isNotEmpty()
        .allMatch(code -> code.version() != null);
  }

  @Test
  void serialNumberChangesOnlyWithTheContent() throws Exception {
    assemble(Format.NONE);
    String first = sbom().getSerialNumber();

    assemble(Format.DIRECTORY);
    assertThat(sbom().getSerialNumber()).isEqualTo(first);
    assertThat(home("share/sbom.cdx.json")).content().doesNotContain("timestamp");

    add("org.example", "codec", "Codec.class");
    assemble(Format.NONE);
    assertThat(sbom().getSerialNumber()).isNotEqualTo(first);
  }

  @Test
  void sbomAndReportNameLibrariesWithTheirLicences() throws Exception {
    add("org.example", "codec", "META-INF/NOTICE.txt", "LicenseCheck.class");
    add("org.example", "second-user", "User.class");

    assemble(Format.NONE);

    assertThat(component("codec").getLicenses().getItems().get(0).getLicense().getId())
        .isEqualTo("Apache-2.0");
    assertThat(component("codec").getPedigree()).isNull();
    assertThat(component("OpenJDK").getCpe()).startsWith("cpe:2.3:a:oracle:openjdk:25.0.1:");
    assertThat(sbom().getDependencies().get(0).getDependencies())
        .map(Dependency::getRef)
        .containsExactly("pkg:maven/org.example/codec@1", "java-runtime");
    assertThat(sbom().getDependencies().get(2).getDependencies())
        .map(Dependency::getRef)
        .containsExactly("pkg:maven/org.example/codec@1");
    assertThat(home("share/THIRD-PARTY.txt"))
        .content()
        .contains("codec-1.jar (org.example:codec)", "content of META-INF/NOTICE.txt")
        .doesNotContain("LicenseCheck");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs GNU tar")
  void archiveMatchesItsChecksumsAndLeavesOutOtherFiles() throws Exception {
    Files.createDirectories(home("default.etcd"));

    assemble(Format.GZ);

    String script =
        "sha256sum -c *.sha256 && mkdir out && cd out && tar xf ../store-1-linux-amd64.tar.gz"
            + " && cd cairn && sha256sum -c SHA256SUMS && test -x bin/cairn && ls";
    ProcessBuilder check =
        new ProcessBuilder("sh", "-c", script).directory(scratch.resolve("target").toFile());
    assertThat(Programs.execute("the check", check))
        .anyMatch(line -> line.startsWith("lib/cairn.aot"))
        .doesNotContain("default.etcd");
    assertThat(home("default.etcd")).isDirectory();
  }

  @Test
  void directoryHasTheCacheAndItsChecksumWithoutAnArchive() throws Exception {
    assertThat(assemble(Format.DIRECTORY)).containsExactly("jlink", TRAINING);

    assertThat(home("SHA256SUMS")).content().contains("lib/cairn.aot");
    assertThat(assemble(Format.DIRECTORY)).isEmpty();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs GNU tar")
  void nothingIsRedoneForJarsWithTheSameContent() throws Exception {
    assemble(Format.GZ);
    FileTime copied = Files.getLastModifiedTime(home("lib/store-1.jar"));
    Files.setLastModifiedTime(libraries.get(0).jar(), FileTime.fromMillis(0));

    assertThat(assemble(Format.GZ)).isEmpty();
    assertThat(Files.getLastModifiedTime(home("lib/store-1.jar"))).isEqualTo(copied);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs GNU tar")
  void eachChangeRedoesTheStepsThatDependOnIt() throws Exception {
    Library removed = add("org.example", "codec", "Codec.class");
    assertThat(assemble(Format.GZ)).containsExactly("jlink", TRAINING, "tar");

    Files.copy(removed.jar(), libraries.get(0).jar(), StandardCopyOption.REPLACE_EXISTING);
    assertThat(assemble(Format.GZ)).containsExactly(TRAINING, "tar");

    installJdk("25.0.2+10");
    assertThat(assemble(Format.GZ)).containsExactly("jlink", TRAINING, "tar");

    libraries.remove(removed);
    assertThat(assemble(Format.NONE)).isEmpty();
    assertThat(home("lib/codec-1.jar")).doesNotExist();
    assertThat(home("lib/cairn.aot")).doesNotExist();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs GNU tar")
  void failedBuildIsNotTakenForCurrent() throws Exception {
    assemble(Format.GZ);
    Library added = add("org.example", "codec", "Codec.class");
    trainingFails = true;
    assertThatThrownBy(() -> assemble(Format.GZ)).hasMessageContainingAll("exit code 3", "no port");

    libraries.remove(added);
    trainingFails = false;

    assertThat(assemble(Format.GZ)).containsExactly(TRAINING, "tar");
  }

  @Test
  void twoJarsWithOneNameAreRefused() throws Exception {
    add("org.example", "store", "Other.class");

    assertThatThrownBy(() -> assemble(Format.NONE))
        .hasMessageContainingAll("com.example:store", "org.example:store", "'store-1.jar'");
  }

  @Test
  void anotherJavaReleaseIsRefused() throws Exception {
    installJdk("17.0.15+6");

    assertThatThrownBy(() -> assemble(Format.NONE)).hasMessageContainingAll("JDK 25", "17.0.15");
  }

  @Test
  void isolatedPluginKeepsItsVersionOfALibrary() throws Exception {
    Library codec = add("org.example", "codec", "Codec.class");
    Library plugin = add("org.acme", "clash", "Clash.class");
    libraries.remove(plugin);
    plugins.put("clash", List.of(plugin, inVersion(codec, "0.9")));

    assemble(Format.NONE);

    assertThat(home("lib/codec-1.jar")).exists();
    assertThat(home("lib/isolated-plugins/clash").toFile().list())
        .containsExactlyInAnyOrder("clash-1.jar", "codec-0.9.jar");
    assertThat(sbom().getDependencies().get(2).getDependencies())
        .map(Dependency::getRef)
        .containsExactly("pkg:maven/org.example/codec@0.9");
    assertThat(home("share/THIRD-PARTY.txt")).content().contains("codec-0.9.jar");
  }

  @Test
  void replacedLibraryIsNamedWithBothVersions() throws Exception {
    Library codec = add("org.example", "codec", "Codec.class");
    Library plugin = add("org.acme", "clash", "Clash.class");
    List<Library> needed = List.of(inVersion(codec, "9.1"));
    List<Library> older = List.of(plugin, inVersion(codec, "8.5"));
    List<Library> newer = List.of(plugin, inVersion(codec, "10.0"));

    assertThatThrownBy(() -> Layout.requireVersions(needed, older, List.of(codec.key())))
        .hasMessageContainingAll(
            "org.example:codec 9.1", "8.5", "org.acme:clash", "cairn.isolatePlugins");
    assertThatThrownBy(() -> Layout.requireVersions(needed, newer, List.of()))
        .hasMessageContainingAll("9.1", "10.0");
    Layout.requireVersions(needed, newer, List.of(codec.key()));
  }

  @Test
  void libraryThatCairnPassesOnIsShippedOnlyIfItIsUsed() throws Exception {
    Library util = add("com.google.protobuf", "protobuf-java-util", "JsonFormat.class");
    Library plain = add("org.acme", "plain", "Plain.class");
    List<Library> users =
        List.of(
            add("org.acme", "json", "com/google/protobuf/util/User.class"),
            add("org.acme", "channelz", "io.grpc.protobuf.services.User.class"),
            new Library("org.acme", "pom", "1", "", plain.jar(), List.of(), List.of(util.key())));

    assertThat(Layout.withoutUnused(libraries, List.of(plain)))
        .contains(plain)
        .doesNotContain(util);
    for (Library user : users) {
      assertThat(Layout.withoutUnused(libraries, List.of(plain, user))).contains(util);
    }
  }

  @Test
  void toolSharesTheJarsOfTheServer() throws Exception {
    Library codec = add("org.example", "codec", "Codec.class");
    Library tool = add("io.cairn", "suites", "Main.class");
    libraries.remove(tool);
    tools.put("kit", List.of(tool, codec));

    assemble(Format.NONE);

    assertThat(home("lib/tools").toFile().list())
        .containsExactlyInAnyOrder("kit.jar", "suites-1.jar");
    try (JarFile index = new JarFile(home("lib/tools/kit.jar").toFile())) {
      assertThat(index.getManifest().getMainAttributes().getValue("Class-Path"))
          .isEqualTo("suites-1.jar ../codec-1.jar");
    }
  }

  @Test
  void distributionWithoutABackendIsRefused() {
    listing.remove("storage a");

    assertThatThrownBy(() -> assemble(Format.NONE))
        .hasMessageContainingAll("no storage plugin", "LmdbBackendModule");
  }

  @Test
  void dependencyWhosePluginIsNotListedGetsAWarning() throws Exception {
    add("org.example", "codec", "META-INF/services/io.cairn.spi.plugin.Plugin");
    assemble(Format.NONE);
    assertThat(warnings).singleElement().asString().contains("org.example:codec", "@Component");

    listing.add("            from     codec-1.jar");
    assemble(Format.DIRECTORY);

    assertThat(warnings).isEmpty();
  }

  @Test
  void projectRefersOnlyToThePluginsThatItNames() throws Exception {
    // The content of each entry names the entry.
    Library project = add("org.acme", "server", "user-of/org/acme/Named.class");

    assertThat(project.refersTo(add("org.acme", "named", "org/acme/Named.class"))).isTrue();
    assertThat(project.refersTo(add("org.acme", "other", "org/acme/Other.class"))).isFalse();
    assertThat(project.refersTo(add("org.acme", "empty", "README"))).isFalse();
  }

  @Test
  void anotherMajorVersionOfALibraryGetsAWarning() throws Exception {
    Library codec = add("org.example", "codec", "Codec.class");
    List<Library> wanted = List.of(add("org.acme", "old", "Old.class"), inVersion(codec, "19.0"));

    assertThat(Layout.findOtherMajors(wanted, List.of(inVersion(codec, "19.4")))).isEmpty();
    assertThat(Layout.findOtherMajors(wanted, List.of(inVersion(codec, "33.1"))))
        .singleElement()
        .asString()
        .contains("org.acme:old", "org.example:codec 19.0", "33.1");
  }

  @Test
  void customDistributionCarriesItsName() throws Exception {
    assemble(Format.NONE);

    assertThat(home("share/debian/build-package")).content().contains("name='store'");
    try (JarFile index = new JarFile(home("lib/cairn.jar").toFile())) {
      assertThat(index.getInputStream(index.getEntry("io/cairn/environment/distribution.txt")))
          .hasContent("store 1");
    }
  }

  @Test
  void jarsHaveWholeSecondsForTheStartUpCache() throws Exception {
    assemble(Format.DIRECTORY);

    Instant time = Files.getLastModifiedTime(home("lib/cairn.jar")).toInstant();
    assertThat(time).isEqualTo(time.truncatedTo(ChronoUnit.SECONDS));
  }

  @Test
  void distributionForAnotherArchitectureHasChecksumsButNoTraining() throws Exception {
    foreignJdk = Optional.of(scratch);

    assertThat(assemble(Format.DIRECTORY)).containsExactly("jlink");
    assertThat(home("SHA256SUMS")).exists();
    assertThatThrownBy(() -> RuntimeImage.architectureOf(scratch)).hasMessageContaining("jmods");
  }

  @Test
  void otherSystemsGetWholeJarsOnTheJdkOfTheBuild() throws Exception {
    Library rocks = add("org.rocksdb", "rocksdbjni", "librocksdbjni-osx-arm64.jnilib");

    assertThat(assemble(Format.NONE.on("Mac OS X", "aarch64"))).isEmpty();

    assertThat(home("").toFile().list()).containsExactlyInAnyOrder("bin", "lib", "runtime");
    assertThat(home("bin/cairn")).isExecutable();
    assertThat(home("lib/rocksdbjni-1.jar")).hasSameBinaryContentAs(rocks.jar());
    assertThat(Files.readSymbolicLink(home("runtime"))).isEqualTo(scratch);
    assertThatThrownBy(() -> Format.GZ.on("Mac OS X", "aarch64"))
        .hasMessageContaining("cairn.archive=jars");
  }

  @Test
  void runtimeReplacesTheLinkAndLeavesTheJdkAlone() throws Exception {
    assemble(Format.NONE);
    assemble(Format.JARS);

    assertThat(assemble(Format.NONE)).containsExactly("jlink");
    assertThat(home("runtime")).isEmptyDirectory();
    assertThat(scratch.resolve("release")).exists();
  }

  private static Library inVersion(Library library, String version) {
    return new Library(
        library.group(), library.artifact(), version, "", library.jar(), List.of(), List.of());
  }

  /** Returns the programs that have run. */
  private List<String> assemble(Format format) throws Exception {
    runs.clear();
    warnings =
        new Assembly(recipe(format), scratch.resolve("target"), this::run, message -> {}).run();
    return runs;
  }

  private Recipe recipe(Format format) {
    return new Recipe(
        "store",
        libraries,
        plugins,
        tools,
        scratch,
        foreignJdk,
        format == Format.JARS ? Optional.empty() : Optional.of(Architecture.AMD64),
        List.of(),
        List.of(),
        format,
        scratch.resolve("plugin.jar"));
  }

  private List<String> run(String purpose, ProcessBuilder program)
      throws IOException, InterruptedException {
    if (program.command().contains("plugins")) {
      return listing;
    }
    runs.add(purpose);
    if (purpose.equals("jlink")) {
      program.command("mkdir", home("runtime").toString());
    } else if (purpose.equals(TRAINING)) {
      program.command("sh", "-c", trainingFails ? "echo no port; exit 3" : "echo >cairn.aot");
    }
    return Programs.execute(purpose, program);
  }

  private void installJdk(String version) throws IOException {
    Files.writeString(scratch.resolve("release"), "JAVA_RUNTIME_VERSION=\"" + version + "\"\n");
  }

  private Library add(String group, String artifact, String... entries) throws IOException {
    Path jar = scratch.resolve(group + "." + artifact + ".jar");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String entry : entries) {
        out.putNextEntry(new ZipEntry(entry));
        out.write(("content of " + entry).getBytes(UTF_8));
      }
    }
    List<License> licenses = List.of(new License("The Apache License, Version 2.0", ""));
    Library library =
        new Library(group, artifact, "1", "", jar, licenses, List.of("org.example:codec"));
    libraries.add(library);
    return library;
  }

  private Component component(String name) throws Exception {
    return sbom().getComponents().stream()
        .filter(each -> each.getName().equals(name))
        .findAny()
        .orElseThrow();
  }

  private Bom sbom() throws Exception {
    byte[] json = Files.readAllBytes(home("share/sbom.cdx.json"));
    assertThat(new JsonParser().validate(json, Version.VERSION_16)).isEmpty();
    return new JsonParser().parse(json);
  }

  private Path home(String name) {
    return scratch.resolve("target/cairn").resolve(name);
  }
}
