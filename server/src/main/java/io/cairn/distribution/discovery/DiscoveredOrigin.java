// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.discovery;

import io.cairn.distribution.config.ServerConfig.Origin;
import io.cairn.kernel.directory.SmallFile;
import io.cairn.spi.environment.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The list of cluster founders that a new member has obtained through discovery. The first log
 * entries are derived from this list, so the member stores it in the data directory. Otherwise, if
 * the member restarted before creating its log, a second discovery might return different founders.
 *
 * @param self the name that this member has among the founders
 * @param origin the founders
 */
public record DiscoveredOrigin(String self, Origin origin) {
  private static final String DIRECTORY = "discovery";
  private static final String FILE = DIRECTORY + "/founders";

  /**
   * Saves the list of founding members. Call this method before the member's identity is created.
   */
  public void write(Disk disk) throws IOException {
    StringBuilder text = new StringBuilder();
    text.append("token ").append(origin.token()).append('\n');
    text.append("self ").append(self).append('\n');
    // The name comes last on the line, because a name can contain spaces and a URL cannot.
    origin
        .initial()
        .forEach((name, urls) ->
            text.append("founder ")
                .append(String.join(",", urls))
                .append(' ')
                .append(name)
                .append('\n'));
    disk.createDirectories(DIRECTORY);
    disk.syncDirectory("");
    SmallFile.replace(disk, FILE, text.toString());
  }

  /**
   * Reads the list of founding members that was saved during an earlier startup. Returns nothing if
   * no list was saved, for example because the configuration names the founders.
   */
  public static Optional<DiscoveredOrigin> read(Disk disk, Origin configured) throws IOException {
    if (!disk.exists(FILE)) {
      return Optional.empty();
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
    return Optional.of(
        new DiscoveredOrigin(
            self,
            new Origin(founders, configured.joins(), token, configured.advertisedPeerUrls())));
  }
}
