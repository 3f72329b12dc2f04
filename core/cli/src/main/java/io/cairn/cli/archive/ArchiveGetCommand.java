// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.archive;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.Point;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.cli.command.Command;
import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.ResultFormat;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.OpenArchive;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import java.io.PrintStream;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code cairnutl archive get}: prints keys as they were at an earlier time or revision, in the
 * formats of {@code etcdctl get}.
 */
final class ArchiveGetCommand implements Command {

  private static final String PREFIX = "--prefix";
  private static final String KEYS_ONLY = "--keys-only";
  private static final String VALUE_ONLY = "--print-value-only";

  private final BackendSource backends;

  private ArchiveGetCommand(BackendSource backends) {
    this.backends = backends;
  }

  static CommandSpec specification(BackendSource backends) {
    CommandSpec get =
        new ArchiveGetCommand(backends)
            .describedAs(
                "Prints keys and values as they were at a time or a revision, without a restore.");
    return ArchiveAccess.addSelectors(OpenArchive.Selectors.AT, get)
        .addPositional(
            PositionalParamSpec.builder()
                .paramLabel("KEY")
                .type(String.class)
                .required(true)
                .description("The key, or the prefix.")
                .build())
        .addOption(SharedOptions.toggle(PREFIX, "Print all keys that begin with KEY."))
        .addOption(SharedOptions.toggle(KEYS_ONLY, "Print no values."))
        .addOption(SharedOptions.toggle(VALUE_ONLY, "Print no keys."));
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    boolean json = ResultFormat.isJson(GlobalOptions.writeOut(arguments));
    Bytes key = Bytes.utf8(arguments.matchedPositionalValue(0, ""));
    KeyRange range =
        arguments.matchedOptionValue(PREFIX, false) ? KeyRange.prefix(key) : KeyRange.single(key);
    boolean keysOnly = arguments.matchedOptionValue(KEYS_ONLY, false);
    ArchiveAccess.with(
        arguments,
        backends,
        terminal,
        archive -> {
          ArchiveReader reader = archive.reader(archive.timeline());
          Point point = archive.select(reader, OpenArchive.Selectors.AT).point();
          archive.progress().plan(1);
          List<KeyValue> found =
              archive.step(
                  "reading",
                  () -> reader.get(point, range, keysOnly, Runtime.getRuntime().maxMemory() / 2));
          archive.reportDamage(reader);
          archive
              .log()
              .info(
                  "read from the archive",
                  field("revision", point.revision()),
                  field("keys", found.size()));
          if (json) {
            printJson(point, found, terminal.out());
          } else {
            print(found, arguments.matchedOptionValue(VALUE_ONLY, false), terminal.out());
          }
          if (terminal.out().checkError()) {
            throw new ToolException("the output could not be written completely");
          }
        });
  }

  private static void print(List<KeyValue> found, boolean valueOnly, PrintStream out) {
    for (KeyValue kv : found) {
      for (Bytes line : valueOnly ? List.of(kv.value()) : List.of(kv.key(), kv.value())) {
        out.write(line.array(), line.offset(), line.length());
        out.write('\n');
      }
    }
  }

  private static void printJson(Point point, List<KeyValue> found, PrintStream out) {
    out.print("{\"header\":{\"revision\":" + point.revision() + "},\"kvs\":[");
    String separator = "";
    for (KeyValue kv : found) {
      out.printf(
          Locale.ROOT,
          "%s{\"key\":\"%s\",\"create_revision\":%d,\"mod_revision\":%d,\"version\":%d,\"value\":\"%s\"%s}",
          separator,
          Base64.getEncoder().encodeToString(kv.key().toByteArray()),
          kv.createRevision(),
          kv.modRevision(),
          kv.version(),
          Base64.getEncoder().encodeToString(kv.value().toByteArray()),
          kv.lease() == 0 ? "" : ",\"lease\":" + kv.lease());
      separator = ",";
    }
    out.print("],\"count\":" + found.size() + "}\n");
  }
}
