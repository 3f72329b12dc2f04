// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** A temporary directory for a copy of a store. It is readable only by its owner. */
public final class ScratchDirectory implements AutoCloseable {
  public static final String OPTION = "--scratch-dir";

  private final Path path;
  private final EventLog log;

  /** A shutdown hook that removes the unencrypted data if the process is interrupted. */
  private final Thread cleanup = new Thread(this::remove);

  /** Creates the directory. */
  public ScratchDirectory(ParseResult arguments, Path defaultParent, EventLog log)
      throws IOException, ToolException {
    Path parent = SharedOptions.path(arguments, OPTION).orElse(defaultParent).toAbsolutePath();
    if (!Files.isDirectory(parent)) {
      throw new ToolException("the directory '" + parent + "' does not exist");
    }
    this.path = Files.createTempDirectory(parent, "cairn-scratch-");
    this.log = log;
    Runtime.getRuntime().addShutdownHook(cleanup);
  }

  public static OptionSpec option(String defaultParent) {
    return SharedOptions.text(
        OPTION,
        "DIR",
        "Where a temporary copy of the store is kept; by default " + defaultParent + ".");
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() {
    remove();
    var _ = Runtime.getRuntime().removeShutdownHook(cleanup);
  }

  private void remove() {
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.toList().reversed()) {
        var _ = Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      log.warn(
          "cannot remove the temporary copy of the store",
          field("directory", path.toString()),
          field("error", e.toString()));
    }
  }
}
