// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands on a page of the manual.
 *
 * @param blocks the code blocks, in page order
 */
public record ManualPage(List<Block> blocks) {
  private static final String FENCE = "```";

  /**
   * A block of commands.
   *
   * @param heading the heading above the block, without Markdown markers
   * @param commands lines for a shell
   */
  public record Block(String heading, String commands) {}

  /** Reads a page such as {@code operate.md}. */
  public static ManualPage read(String name) throws IOException {
    return read(Path.of("../../docs", name));
  }

  /** Reads a page from any file, such as an earlier release's. */
  public static ManualPage read(Path file) throws IOException {
    List<Block> blocks = new ArrayList<>();
    String heading = "";
    StringBuilder commands = new StringBuilder();
    boolean isInside = false;
    for (String line : Files.readAllLines(file)) {
      if (isInside && line.equals(FENCE)) {
        blocks.add(new Block(heading, commands.toString()));
        commands.setLength(0);
        isInside = false;
      } else if (isInside) {
        commands.append(line).append('\n');
      } else if (line.equals(FENCE + "sh")) {
        isInside = true;
      } else if (line.startsWith("#")) {
        heading = line.replaceFirst("^#+ ", "");
      }
    }
    assertThat(isInside).as("an open block in " + file).isFalse();
    return new ManualPage(List.copyOf(blocks));
  }

  /** The commands under one heading. */
  public List<Block> under(String heading) {
    List<Block> found = blocks.stream().filter(block -> block.heading().equals(heading)).toList();
    assertThat(found).as("commands under '%s'", heading).isNotEmpty();
    return found;
  }
}
