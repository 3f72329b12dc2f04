// SPDX-License-Identifier: Apache-2.0
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Completes the server's directory after Maven has put the launcher and the libraries into it.
 *
 * <ol>
 *   <li>A Java runtime image, so that running the server needs no JDK.
 *   <li>The native libraries of this platform, unpacked in advance; the jars that carried them for
 *       fifteen platforms keep only their classes.
 *   <li>Ordinary methods in place of call sites that the JVM would link at every start: {@link
 *       StaticCalls}.
 *   <li>The ahead-of-time cache: recorded in one training run of the server. It makes every later
 *       start about three times as fast.
 *   <li>The checksums of all files, which {@code install.sh} compares.
 *   <li>The archive, and its own checksum.
 * </ol>
 *
 * <p>The arguments are the server's directory, its jar, the directory of the training run's
 * classes, and the archive's path.
 */
final class Assemble {
  /** Java SE, plus the modules for allocation metrics, SRV records, TCP keep-alive and signals. */
  private static final String MODULES =
      "java.se,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported";

  private static final String NATIVE_SUFFIXES = ".*\\.(so|jnilib|dylib|dll)$";

  /**
   * The ahead-of-time cache excludes classes of signed jars. Loading the first of them also makes
   * the JVM verify the signature, which delays every start by a quarter of a second.
   */
  private static final String SIGNATURES = "META-INF/[^/]+\\.(SF|RSA|DSA|EC)$";

  /**
   * This file registers BouncyCastle's provider. At the first TLS connection, Java searches for a
   * provider that the runtime image lacks, and loads this one with its 700 classes on the way. Only
   * encrypted keys need it, and that code instantiates it directly.
   */
  private static final String PROVIDERS = "META-INF/services/java\\.security\\.Provider";

  /**
   * The cache also excludes class files this old, and all classes that implement them, such as
   * Dagger's factories. These interfaces have no code, so their version can be raised safely.
   */
  private static final String OLD_INTERFACES = "javax/inject/.*\\.class$";

  private static final byte OLDEST_CACHED_VERSION = 50;

  /** The offset of the low byte of the major version in a class file. */
  private static final int VERSION_AT = 7;

  private static final long STEP_SECONDS_MAX = 900;
  private static final String CHECKSUMS = "SHA256SUMS";
  private static final List<String> SCRIPTS =
      List.of(
          "bin/cairn",
          "bin/cairn-local-cluster",
          "bin/cairnutl",
          "install.sh",
          "share/container/etcd",
          "share/debian/build-package");

  private final Path home;

  /** The file that lists the inputs of the last build's cache and archive. */
  private final Path record;

  private Assemble(Path home) {
    this.home = home;
    this.record = home.resolveSibling("assembled-from.txt");
  }

  public static void main(String[] arguments) throws Exception {
    Path home = Path.of(arguments[0]);
    Path jar = Path.of(arguments[1]);
    Assemble assembly = new Assemble(home);
    assembly.lib(jar);
    assembly.runtime();
    assembly.natives();
    if (arguments[3].equals("none")) {
      Files.deleteIfExists(assembly.record); // Forces the next full build to redo every step.
      Files.deleteIfExists(home.resolve("lib/cairn.aot")); // The cache was built for other jars.
      Files.deleteIfExists(home.resolve(CHECKSUMS));
    } else {
      assembly.complete(Path.of(arguments[2]), Path.of(arguments[3]));
    }
  }

  private void lib(Path jar) throws IOException {
    Files.createDirectories(
        home.resolve("share/container/data")); // The mount point of the data volume.
    Path copy = home.resolve("lib/cairn.jar");
    Path fresh = home.resolve("lib/cairn.tmp");
    Files.copy(jar, fresh, StandardCopyOption.REPLACE_EXISTING);
    List<Path> all = new ArrayList<>(jars());
    all.remove(copy);
    all.add(fresh);
    StaticCalls calls = new StaticCalls(all);
    for (Path each : all) {
      if (each.equals(fresh) || each.getFileName().toString().startsWith("cairn-")) {
        replaceCalls(each, calls);
      }
    }
    Files.move(fresh, copy, StandardCopyOption.REPLACE_EXISTING);
    for (String name : SCRIPTS) {
      Path script = home.resolve(name);
      if (!script.toFile().setExecutable(true, false)) {
        throw new IOException("cannot make '" + script + "' executable");
      }
    }
  }

  private void runtime() throws IOException, InterruptedException {
    Path runtime = home.resolve("runtime");
    Path release = runtime.resolve("release");
    List<String> wanted = new ArrayList<>(List.of(MODULES.split(",")));
    // The Java version is all that a runtime image records about its JDK.
    wanted.add("JAVA_VERSION=\"" + System.getProperty("java.version") + "\"");
    if (Files.exists(release)) {
      String made = Files.readString(release);
      if (wanted.stream().allMatch(made::contains)) {
        return; // An earlier build made the image with the same JDK.
      }
    }
    delete(runtime);
    run(
        Path.of(System.getProperty("java.home"), "bin/jlink").toString(),
        "--add-modules",
        MODULES,
        "--no-header-files",
        "--no-man-pages",
        "--output",
        runtime.toString());
  }

  private void natives() throws IOException {
    Path target = Files.createDirectories(home.resolve("lib/native"));
    boolean arm = System.getProperty("os.arch").equals("aarch64");
    // Libraries are matched by path suffix, because some jars use one file name for every platform.
    List<String> wanted =
        List.of(
            arm ? "librocksdbjni-linux-aarch64.so" : "librocksdbjni-linux64.so",
            "libnetty_transport_native_epoll_" + (arm ? "aarch_64" : "x86_64") + ".so",
            "org/lmdbjava/native/" + (arm ? "aarch64" : "x86_64") + "-linux-gnu.so",
            "jni/" + (arm ? "aarch64" : "x86_64") + "-Linux/libjffi-1.2.so",
            "org/sqlite/native/Linux/" + (arm ? "aarch64" : "x86_64") + "/libsqlitejdbc.so");
    for (Path jar : jars()) {
      boolean old = false;
      List<String> carried = new ArrayList<>();
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        for (ZipEntry entry : zip.stream().toList()) {
          old |= isOld(zip, entry);
          if (entry.getName().matches(SIGNATURES) || entry.getName().matches(PROVIDERS)) {
            carried.add(entry.getName());
          } else if (entry.getName().matches(NATIVE_SUFFIXES)) {
            carried.add(entry.getName());
            if (wanted.stream().anyMatch(entry.getName()::endsWith)) {
              String name = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
              Files.copy(
                  zip.getInputStream(entry),
                  target.resolve(name),
                  StandardCopyOption.REPLACE_EXISTING);
            }
          }
        }
      }
      Map<String, byte[]> replaced = withoutDigests(jar);
      if (old || !carried.isEmpty() || !replaced.isEmpty()) {
        rewrite(jar, carried, replaced);
      }
    }
  }

  /**
   * Returns the manifest of a signed jar without its file digests, and nothing for other jars.
   * Otherwise Java would parse BouncyCastle's 8000 digests at every start and keep them on the
   * heap.
   */
  private static Map<String, byte[]> withoutDigests(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile(), false)) {
      Manifest manifest = file.getManifest();
      if (manifest == null || !manifest.getEntries().values().removeIf(Assemble::isDigest)) {
        return Map.of();
      }
      ByteArrayOutputStream content = new ByteArrayOutputStream();
      manifest.write(content);
      return Map.of(JarFile.MANIFEST_NAME, content.toByteArray());
    }
  }

  private static boolean isDigest(Attributes section) {
    return section.keySet().stream().allMatch(name -> name.toString().endsWith("-Digest"));
  }

  private List<Path> jars() throws IOException {
    try (Stream<Path> files = Files.list(home.resolve("lib"))) {
      return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }

  private static boolean isOld(ZipFile zip, ZipEntry entry) throws IOException {
    return entry.getName().matches(OLD_INTERFACES)
        && zip.getInputStream(entry).readNBytes(VERSION_AT + 1)[VERSION_AT] < OLDEST_CACHED_VERSION;
  }

  private static void replaceCalls(Path jar, StaticCalls calls) throws IOException {
    Map<String, byte[]> replaced = new HashMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (entry.getName().endsWith(".class")) {
          byte[] content = zip.getInputStream(entry).readAllBytes();
          byte[] changed = calls.replaceIn(content);
          if (changed != content) {
            replaced.put(entry.getName(), changed);
          }
        }
      }
    }
    if (!replaced.isEmpty()) {
      rewrite(jar, List.of(), replaced);
    }
  }

  private static void rewrite(Path jar, List<String> dropped, Map<String, byte[]> replaced)
      throws IOException {
    Path rewritten = jar.resolveSibling(jar.getFileName() + ".tmp");
    try (ZipFile zip = new ZipFile(jar.toFile());
        OutputStream out = Files.newOutputStream(rewritten);
        ZipOutputStream copy = new ZipOutputStream(out)) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (!dropped.contains(entry.getName())) {
          ZipEntry kept = new ZipEntry(entry.getName());
          kept.setLastModifiedTime(entry.getLastModifiedTime());
          copy.putNextEntry(kept);
          byte[] content = replaced.get(entry.getName());
          if (content == null) {
            content = zip.getInputStream(entry).readAllBytes();
          }
          if (entry.getName().matches(OLD_INTERFACES)) {
            content[VERSION_AT] = (byte) Math.max(content[VERSION_AT], OLDEST_CACHED_VERSION);
          }
          copy.write(content);
          copy.closeEntry();
        }
      }
    }
    Files.move(rewritten, jar, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Builds the ahead-of-time cache and the archive, unless their inputs are unchanged. */
  private void complete(Path training, Path archive) throws Exception {
    List<String> last = Files.exists(record) ? Files.readAllLines(record) : List.of();
    restoreTimes(last);
    List<String> inputs = inputs(training);
    if (Files.exists(archive) && last.equals(inputs)) {
      return;
    }
    Files.deleteIfExists(record);
    cache(training);
    checksums();
    archive(archive);
    Files.write(record, inputs);
  }

  /**
   * Restores the modification time of each jar that is unchanged since the last build. The JVM
   * accepts the cache only for jars of the same size and time, and every build writes new files.
   */
  private void restoreTimes(List<String> last) throws IOException {
    for (Path jar : jars()) {
      String content = content(home, jar);
      for (String line : last) {
        if (line.startsWith(content)) {
          Instant time = Instant.parse(line.substring(content.length()));
          Files.setLastModifiedTime(jar, FileTime.from(time));
        }
      }
    }
  }

  /** Lists the inputs of the cache and the archive, including the modification times of jars. */
  private List<String> inputs(Path training) throws IOException {
    List<String> inputs = new ArrayList<>(List.of(Runtime.version().toString()));
    for (Path tree : List.of(home, training)) {
      try (Stream<Path> files = Files.walk(tree)) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          Path name = tree.relativize(file);
          if (name.startsWith("runtime")
              || name.endsWith("cairn.aot")
              || name.endsWith(CHECKSUMS)) {
            continue;
          }
          String time =
              name.toString().endsWith(".jar") ? Files.getLastModifiedTime(file).toString() : "";
          inputs.add(content(tree, file) + time);
        }
      }
    }
    return inputs;
  }

  private static String content(Path tree, Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    CRC32 checksum = new CRC32();
    checksum.update(content);
    return "%s %d %08x ".formatted(tree.relativize(file), content.length, checksum.getValue());
  }

  private void cache(Path training) throws IOException, InterruptedException {
    Path cache = home.resolve("lib/cairn.aot");
    Files.deleteIfExists(cache);
    Path scratch = Files.createTempDirectory("cairn-training");
    try {
      ProcessBuilder server =
          new ProcessBuilder(
              home.resolve("bin/cairn").toString(),
              "--data-dir",
              scratch.toString(),
              // Use free ports, so that the run cannot conflict with other servers on this machine.
              "--listen-client-urls",
              "http://127.0.0.1:0",
              "--advertise-client-urls",
              "http://127.0.0.1:0",
              "--listen-peer-urls",
              "http://127.0.0.1:0",
              "--initial-advertise-peer-urls",
              "http://127.0.0.1:0",
              "--initial-cluster",
              "default=http://127.0.0.1:0");
      server
          .environment()
          .put(
              "CAIRN_JAVA_OPTIONS",
              "-XX:AOTCacheOutput="
                  + cache
                  // The default notification frequencies give complete profiles.
                  + " -XX:Tier0InvokeNotifyFreqLog=7"
                  + " -XX:Tier2InvokeNotifyFreqLog=11 -XX:Tier2BackedgeNotifyFreqLog=14"
                  + " -Dio.cairn.distribution.training="
                  + training);
      start(server, "the training run of the server");
    } finally {
      delete(scratch);
    }
    if (!Files.exists(cache)) {
      throw new IOException("the training run of the server left no '" + cache + "'");
    }
  }

  /** Writes the checksums in the format of {@code sha256sum}, sorted by name. */
  private void checksums() throws Exception {
    Path list = home.resolve(CHECKSUMS);
    Files.deleteIfExists(list);
    List<Path> files;
    try (Stream<Path> found = Files.walk(home)) {
      files = found.filter(Files::isRegularFile).sorted().toList();
    }
    StringBuilder lines = new StringBuilder();
    for (Path file : files) {
      lines.append(checksum(file, home.relativize(file).toString()));
    }
    Files.writeString(list, lines);
  }

  private static String checksum(Path file, String name) throws Exception {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    byte[] buffer = new byte[1 << 16];
    try (InputStream in = Files.newInputStream(file)) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        digest.update(buffer, 0, read);
      }
    }
    return HexFormat.of().formatHex(digest.digest()) + "  " + name + "\n";
  }

  private void archive(Path archive) throws Exception {
    run(
        "tar",
        "--create",
        "--gzip",
        "--file=" + archive,
        "--owner=0",
        "--group=0",
        "--sort=name",
        "--directory=" + home.getParent(),
        home.getFileName().toString());
    String name = archive.getFileName().toString();
    Files.writeString(archive.resolveSibling(name + ".sha256"), checksum(archive, name));
  }

  private static void run(String... command) throws IOException, InterruptedException {
    start(new ProcessBuilder(command), command[0]);
  }

  private static void start(ProcessBuilder builder, String what)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("cairn-assembly", ".log");
    try {
      Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
      if (!process.waitFor(STEP_SECONDS_MAX, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException(what + " did not end in time:\n" + Files.readString(output));
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            what + " ended with " + process.exitValue() + ":\n" + Files.readString(output));
      }
    } finally {
      Files.delete(output);
    }
  }

  private static void delete(Path tree) throws IOException {
    if (!Files.exists(tree)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(tree)) {
      paths
          .sorted(Comparator.reverseOrder())
          .forEach(path -> {
            try {
              Files.delete(path);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }
}
