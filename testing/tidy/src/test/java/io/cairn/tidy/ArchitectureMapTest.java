// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * ARCHITECTURE.md lists every module, and docs/internals/lanes-and-locks.md lists every lane of a
 * server, and every lock without {@code GuardedBy}. Every type named in these two files exists, and
 * so does every test named on any page, and every lane that {@code OnLane} names.
 */
final class ArchitectureMapTest {
  private static final String MAP = "ARCHITECTURE.md";
  private static final String LANES_AND_LOCKS = "docs/internals/lanes-and-locks.md";

  /** The modules in a server's process. */
  private static final Pattern SERVED =
      Pattern.compile(
          "(support/|core/)?(api|archive|auth|backend|consensus|distribution|environment|grpc|http2|kernel"
              + "|interceptor|internal|member|network|operations|restore|server|spi|tls)[^/]*/src/main/java/.*");

  private static final Pattern LOCK =
      Pattern.compile(
          "^(?!\\s*(\\*|//)).*(\\bsynchronized\\b|new (Reentrant|Stamped)Lock)", Pattern.MULTILINE);

  private static final Pattern LANE =
      Pattern.compile("(?:\\.lane|lazily|LazyLane)\\((?:[\\w.()]+, )?\"(?<name>[^\"]+)\"");

  private static final Pattern OWNER = Pattern.compile("@OnLane\\(\"(?<name>[^\"]*)\"");

  /** The values of {@code OnLane} that are not lanes of a scheduler. */
  private static final Set<String> OTHER_OWNERS =
      Set.of(
          "any",
          "caller",
          "owner",
          "simulation",
          "event loop of the connection",
          "grpc-accept",
          "peer-network",
          "journal",
          "cairn-client-io",
          "cairn-client-timer");

  /** Matches a type name, optionally preceded by a package directory or followed by a member. */
  private static final Pattern NAMED_TYPE =
      Pattern.compile("`(?:[a-z./-]+[./])?(?<type>[A-Z]\\w*[a-z]\\w*)");

  private static final Pattern NAMED_TEST = Pattern.compile("`(?<type>[A-Z]\\w*[a-z](?:Test|IT))`");

  @TempDir Path folder;

  @Test
  void mapMatchesTheCode() {
    assertThat(complaints(SourceTree.ofThisBuild())).isEmpty();
  }

  @Test
  void missingModulesLanesLocksAndTypesAreReported() throws IOException {
    plant("pom.xml", "<packaging>pom</packaging><module>kernel</module><module>auth</module>");
    plant("kernel/pom.xml", "");
    plant("auth/pom.xml", "");
    plant("auth/src/main/java/Auth.java", "");
    plant(
        "kernel/src/main/java/Locked.java",
        "/** Nothing synchronized. */ class Locked { synchronized void a() {} }");
    plant("kernel/src/main/java/Known.java", "class Known { Object o = new ReentrantLock(); }");
    plant(
        "kernel/src/main/java/Owned.java",
        "@OnLane(\"flush\") class Owned { @OnLane(\"flusher\") }");
    plant(
        "kernel/src/main/java/Guarded.java",
        "@GuardedBy(\"this\") int a; synchronized void a() {}");
    plant("kernel/src/main/java/Free.java", "class Free {\n  // Not synchronized.\n}");
    plant(
        "kernel/src/main/java/Lanes.java", "scheduler.lane(\"raft\"); scheduler.lane(\"flush\");");
    plant(MAP, "`kernel`: `apply/Lanes.start`, `api-x/Gone`\n");
    plant(LANES_AND_LOCKS, "`raft`, `Known`, `Lost`\n");
    plant("docs/decisions/001.md", "Checked by `Known`, `FormerTest`, `FormerIT`.\n");

    assertThat(complaints(new SourceTree(folder)))
        .containsExactlyInAnyOrder(
            "Owned: there is no lane flusher",
            "ARCHITECTURE.md: module auth is missing",
            "ARCHITECTURE.md: there is no type Gone",
            "docs/internals/lanes-and-locks.md: lane flush is missing",
            "docs/internals/lanes-and-locks.md: lock Locked is missing",
            "docs/internals/lanes-and-locks.md: there is no type Lost",
            "docs/decisions/001.md: there is no type FormerTest",
            "docs/decisions/001.md: there is no type FormerIT");
  }

  private void plant(String file, String content) throws IOException {
    Path path = folder.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, content);
  }

  private static List<String> complaints(SourceTree tree) {
    List<Path> sources = tree.filesEndingIn(".java");
    Set<String> modules = new TreeSet<>();
    tree.modules().forEach(module -> modules.add("module " + module.getFileName()));
    Set<String> lanesAndLocks = new TreeSet<>();
    for (Path source : sources) {
      if (SERVED.matcher(tree.name(source)).matches()) {
        String text = SourceTree.read(source);
        LANE.matcher(text)
            .results()
            .forEach(lane -> lanesAndLocks.add("lane " + lane.group("name")));
        if (LOCK.matcher(text).find() && !text.contains("@GuardedBy")) {
          lanesAndLocks.add("lock " + typeOf(source));
        }
      }
    }
    Set<String> types =
        sources.stream().map(ArchitectureMapTest::typeOf).collect(Collectors.toSet());
    List<String> complaints = new ArrayList<>();
    for (Path source : sources) {
      OWNER
          .matcher(SourceTree.read(source))
          .results()
          .map(owner -> owner.group("name"))
          .filter(name -> !OTHER_OWNERS.contains(name) && !lanesAndLocks.contains("lane " + name))
          .forEach(name -> complaints.add(typeOf(source) + ": there is no lane " + name));
    }
    complaints.addAll(complaints(tree, MAP, modules, types));
    complaints.addAll(complaints(tree, LANES_AND_LOCKS, lanesAndLocks, types));
    for (Path page : tree.filesEndingIn(".md")) {
      complaints.addAll(invented(tree.name(page), SourceTree.read(page), NAMED_TEST, types));
    }
    return complaints;
  }

  /**
   * Reports each item of {@code required} that {@code page} lacks, and each nonexistent type on the
   * page.
   */
  private static List<String> complaints(
      SourceTree tree, String page, Set<String> required, Set<String> types) {
    String text = SourceTree.read(tree.root().resolve(page));
    List<String> complaints = new ArrayList<>();
    for (String one : required) {
      String name = one.substring(one.indexOf(' ') + 1);
      if (!Pattern.compile("`" + Pattern.quote(name) + "\\b").matcher(text).find()) {
        complaints.add(page + ": " + one + " is missing");
      }
    }
    complaints.addAll(invented(page, text, NAMED_TYPE, types));
    return complaints;
  }

  /** Reports each nonexistent type that the pattern {@code naming} finds in {@code text}. */
  private static List<String> invented(
      String page, String text, Pattern naming, Set<String> types) {
    return naming
        .matcher(text)
        .results()
        .map(named -> named.group("type"))
        .distinct()
        .filter(type -> !types.contains(type))
        .map(type -> page + ": there is no type " + type)
        .toList();
  }

  private static String typeOf(Path source) {
    String name = String.valueOf(source.getFileName());
    return name.substring(0, name.length() - ".java".length());
  }
}
