// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.doors;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.manual.ManualPage;
import io.cairn.environment.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Three members that run the commands of a page {@code tls.md}. Each machine of the page is a
 * directory, and its addresses are ports on loopback.
 */
final class ManualCluster implements AutoCloseable {
  static final List<Integer> MEMBERS = List.of(1, 2, 3);

  private final Path directory;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<Integer, ServerProcess> members = new TreeMap<>();

  ManualCluster(Path directory) {
    this.directory = directory;
  }

  /** The first block under {@code heading} that contains {@code text}. */
  static String block(ManualPage page, String heading, String text) {
    return page.under(heading).stream()
        .map(ManualPage.Block::commands)
        .filter(commands -> commands.contains(text))
        .findFirst()
        .orElseThrow();
  }

  /** Runs commands in the operator's directory, with the tools of the server {@code launcher}. */
  int run(Path launcher, String commands) throws Exception {
    Map<String, String> variables =
        Map.of("PATH", launcher.toAbsolutePath().resolveSibling("") + ":" + System.getenv("PATH"));
    return ServerProcess.run(
            directory, variables, List.of("/bin/sh", "-ec", translate(commands)), 180)
        .exitCode();
  }

  /** Copies the CAs' certificates, and its own certificate and key, to each machine. */
  void copyCertificates() throws IOException {
    for (int number : MEMBERS) {
      Path machine = Files.createDirectories(directory.resolve("m" + number));
      for (String name :
          List.of("ca.crt", "members-ca.crt", "m" + number + ".key", "m" + number + ".crt")) {
        if (Files.exists(certificates().resolve(name))) {
          Files.copy(
              certificates().resolve(name),
              machine.resolve(name),
              StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  void startAll(Path launcher, String commandOfFirst) throws Exception {
    for (int number : MEMBERS) {
      launch(number, launcher, commandOfFirst);
    }
    for (ServerProcess member : members.values()) {
      member.awaitReady();
    }
  }

  private void launch(int number, Path launcher, String commandOfFirst) throws IOException {
    assertThat(commandOfFirst).startsWith("cairn --name m1 ");
    String own =
        commandOfFirst
            .replaceAll(" m1(?=[ .])", " m" + number)
            .replace(" https://10.0.0.1:", " https://10.0.0." + number + ":");
    List<String> command =
        new ArrayList<>(List.of("/usr/bin/env", "--chdir=" + directory.resolve("m" + number)));
    command.add(launcher.toAbsolutePath().toString());
    Pattern.compile("[\\s\\\\]+").splitAsStream(translate(own)).skip(1).forEach(command::add);
    Path log = Files.createTempFile(directory, "m" + number + "-", ".log");
    members.put(number, ServerProcess.prepare(command, 0, log));
    member(number).launch();
  }

  ServerProcess member(int number) {
    return Objects.requireNonNull(members.get(number));
  }

  Doors doors(int number) {
    return new Doors(
        translate("10.0.0." + number + ":2379"),
        translate("10.0.0." + number + ":2380"),
        certificates().resolve("root.crt"),
        certificates().resolve("shop.crt"),
        certificates().resolve("m1.crt"));
  }

  private Path certificates() {
    return directory.resolve("certs");
  }

  private String translate(String text) {
    return Pattern.compile("10\\.0\\.0\\.\\d(:\\d+)?")
        .matcher(text)
        .replaceAll(found ->
            found.group(1) == null
                ? "127.0.0.1"
                : addresses.computeIfAbsent(found.group(), _ -> "127.0.0.1:" + FreePorts.next()));
  }

  @Override
  public void close() {
    members.values().forEach(ServerProcess::close);
  }
}
