// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import com.google.gson.GsonBuilder;
import io.cairn.operations.ToolException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The output formats of etcdutl. */
public final class ResultFormat {
  /**
   * The result of a command. Its field names depend on the output format.
   *
   * @param columns the cells by column header, for {@code simple} and {@code table}
   * @param json the numbers and strings for the {@code json} format
   * @param fields the numbers and strings for the {@code fields} format
   */
  public record Result(
      SequencedMap<String, String> columns,
      SequencedMap<String, Object> json,
      SequencedMap<String, Object> fields) {
    /** Creates a result without values. */
    public Result() {
      this(new LinkedHashMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
    }

    /** Appends a value under the name that it has in each format. */
    public Result add(String header, String jsonName, String fieldName, Object value) {
      return add(header, jsonName, fieldName, value, value.toString());
    }

    /** Appends a value that {@code simple} and {@code table} show as {@code cell}. */
    public Result add(String header, String jsonName, String fieldName, Object value, String cell) {
      columns.put(header, cell);
      json.put(jsonName, value);
      fields.put(fieldName, value);
      return this;
    }
  }

  private ResultFormat() {}

  /** Returns the formatter for the output format {@code name}. */
  public static Function<Result, String> of(String name) throws ToolException {
    return switch (name) {
      case "simple" -> result -> String.join(", ", result.columns().values()) + "\n";
      case "json" -> ResultFormat::json;
      case "fields" -> ResultFormat::fields;
      case "table" -> ResultFormat::table;
      case "protobuf" ->
          throw new ToolException("protobuf not supported as output format", ToolException.FORMAT);
      default -> throw new ToolException("unsupported output format", ToolException.FORMAT);
    };
  }

  /**
   * Returns true for the format {@code json} and false for {@code simple}. Any other format is an
   * error.
   */
  public static boolean isJson(String name) throws ToolException {
    if (!name.equals("json") && !name.equals("simple")) {
      throw new ToolException(
          "unsupported output format; use simple or json", ToolException.FORMAT);
    }
    return name.equals("json");
  }

  private static String json(Result result) {
    return new GsonBuilder().disableHtmlEscaping().create().toJson(result.json()) + "\n";
  }

  private static String fields(Result result) {
    return result.fields().entrySet().stream()
        .map(entry -> "\"%s\" : %s\n".formatted(entry.getKey(), entry.getValue()))
        .collect(Collectors.joining());
  }

  private static String table(Result result) {
    List<String> headers = List.copyOf(result.columns().sequencedKeySet());
    List<String> cells = List.copyOf(result.columns().sequencedValues());
    List<Integer> widths =
        IntStream.range(0, cells.size())
            .mapToObj(i -> Math.max(headers.get(i).length(), cells.get(i).length()))
            .toList();
    return rule(widths, "┌", "┬", "┐")
        + row(widths, i -> centred(headers.get(i), widths.get(i)))
        + rule(widths, "├", "┼", "┤")
        + row(widths, i -> " ".repeat(widths.get(i) - cells.get(i).length()) + cells.get(i))
        + rule(widths, "└", "┴", "┘");
  }

  private static String rule(List<Integer> widths, String left, String middle, String right) {
    return widths.stream()
        .map(width -> "─".repeat(width + 2))
        .collect(Collectors.joining(middle, left, right + "\n"));
  }

  private static String row(List<Integer> widths, Function<Integer, String> cell) {
    return IntStream.range(0, widths.size())
        .mapToObj(i -> " " + cell.apply(i) + " ")
        .collect(Collectors.joining("│", "│", "│\n"));
  }

  private static String centred(String text, int width) {
    int left = (width - text.length()) / 2;
    return " ".repeat(left) + text + " ".repeat(width - text.length() - left);
  }
}
