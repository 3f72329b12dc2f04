// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.directory.SmallFile;
import io.cairn.spi.environment.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings that determine the cluster ID and member ID of a member without a data directory.
 *
 * @param self this member's name among the initial members
 * @param initial maps each initial member's name to its peer URLs, in sorted order
 * @param joins whether the cluster is already running
 * @param token the cluster token, which enters the ids of a new cluster
 * @param advertisedPeerUrls where other members reach this one
 */
public record InitialCluster(
    String self,
    Map<String, List<String>> initial,
    boolean joins,
    String token,
    List<String> advertisedPeerUrls) {
  /** The peer URL of a member whose operator has set none. */
  static final String DEFAULT_URL = "http://localhost:2380";

  private static final String DIRECTORY = "discovery";
  private static final String FILE = DIRECTORY + "/founders";

  /** The peer URLs of this member, as the cluster would list them. */
  List<String> peerUrls() {
    return initial.getOrDefault(self, advertisedPeerUrls);
  }

  /** The peer URLs of the other initial members. */
  List<String> contacts() {
    return initial.values().stream()
        .flatMap(List::stream)
        .filter(url -> !peerUrls().contains(url))
        .toList();
  }

  boolean advertisesDefault() {
    return advertisedPeerUrls.equals(List.of(DEFAULT_URL));
  }

  /**
   * Saves discovered founders. The first log entries are derived from them, and a second discovery
   * might return others.
   */
  void write(Disk disk) throws IOException {
    StringBuilder text = new StringBuilder();
    text.append("token ").append(token).append('\n');
    text.append("self ").append(self).append('\n');
    // The name comes last on the line, because a name can contain spaces and a URL cannot.
    initial.forEach((name, urls) ->
        text.append("founder ")
            .append(String.join(",", urls))
            .append(' ')
            .append(name)
            .append('\n'));
    disk.createDirectories(DIRECTORY);
    disk.syncDirectory("");
    SmallFile.replace(disk, FILE, text.toString());
  }

  /** Returns the founders that an earlier start has saved, or else the configured ones. */
  static InitialCluster read(Disk disk, InitialCluster configured) throws IOException {
    if (!disk.exists(FILE)) {
      return configured;
    }
    String token = "";
    String self = "";
    Map<String, List<String>> founders = new TreeMap<>();
    for (String line : SmallFile.read(disk, FILE).lines().toList()) {
      String[] words = line.split(" ", 3);
      if (words.length < (words[0].equals("founder") ? 3 : 2)) {
        throw new IOException("'" + FILE + "' has an incomplete line: " + line);
      }
      switch (words[0]) {
        case "token" -> token = line.substring("token ".length());
        case "self" -> self = line.substring("self ".length());
        case "founder" -> founders.put(words[2], List.of(words[1].split(",", -1)));
        default -> throw new IOException("'" + FILE + "' has an unknown line: " + line);
      }
    }
    return new InitialCluster(
        self, founders, configured.joins(), token, configured.advertisedPeerUrls());
  }
}
