// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import io.cairn.environment.RotatingFile;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.spi.environment.EventLog.Level;
import io.cairn.spi.plugin.Settings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.JsonSchema;

/**
 * Where and what the server logs.
 *
 * @param level the lowest level written
 * @param json whether lines are JSON
 * @param outputs {@code stderr}, {@code stdout} or paths of files; none to discard everything
 * @param rotation the rotation settings for the single file output, if rotation is enabled
 */
public record LogOptions(
    Level level, boolean json, List<String> outputs, Optional<RotatingFile.Policy> rotation) {
  /** The output that selects systemd's journal. */
  public static final String JOURNAL = "systemd/journal";

  public static final OptionSection SECTION = new OptionSection("Log");

  private static final Flag<String> LEVEL =
      SECTION.text("log-level", "info", "debug, info, warn, error, panic or fatal.");
  private static final Flag<String> FORMAT =
      SECTION.text("log-format", "json", "'json' or 'console'.");
  private static final Flag<List<String>> OUTPUTS =
      SECTION.words("log-outputs", "default", "'stderr', 'stdout', 'systemd/journal' or files.");
  private static final Flag<String> LOGGER = SECTION.text("logger", "zap", "Logger; only 'zap'.");
  private static final Flag<Boolean> ROTATE =
      SECTION.bool("enable-log-rotation", false, "Rotate the log file.");
  private static final Flag<String> ROTATION =
      SECTION.text(
          "log-rotation-config-json",
          "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\":"
              + " false}",
          "Limits of log files, in megabytes and days; 0 keeps all.");
  private static final Flag<Long> SLOW_APPLY =
      SECTION.nanos("warning-apply-duration", "100ms", "Slower applies are logged.");
  private static final Flag<Long> SLOW_REQUEST =
      SECTION.nanos("warning-unary-request-duration", "300ms", "Slower requests are logged.");

  public static final Setting<LogOptions> LOG = SECTION.derive(LogOptions::resolve);
  public static final Setting<KernelOptions.Warnings> WARNINGS =
      SECTION.derive(LogOptions::warnings);

  private static final long REQUEST_WARNING_NANOS = 300_000_000;
  private static final int DEFAULT_MEGABYTES = 100;
  private static final int MEGABYTE_BITS = 20;

  private static KernelOptions.Warnings warnings(Settings values) {
    long requests = SLOW_REQUEST.of(values);
    return new KernelOptions.Warnings(
        SLOW_APPLY.of(values), requests == 0 ? REQUEST_WARNING_NANOS : requests);
  }

  private static LogOptions resolve(Settings values) {
    if (!LOGGER.of(values).equals("zap")) {
      throw new IllegalArgumentException("--logger must be zap");
    }
    Level level =
        switch (LEVEL.of(values).toLowerCase(Locale.ROOT)) {
          case "debug" -> Level.DEBUG;
          case "info", "" -> Level.INFO;
          case "warn", "warning" -> Level.WARN;
          case "error" -> Level.ERROR;
          case "dpanic", "panic", "fatal" -> Level.FATAL;
          default ->
              throw new IllegalArgumentException(
                  "--log-level must be debug, info, warn, error, panic or fatal");
        };
    String format = FORMAT.of(values);
    if (!format.isEmpty() && !format.equals("json") && !format.equals("console")) {
      throw new IllegalArgumentException("--log-format must be json or console");
    }
    List<String> outputs = parseOutputs(values);
    return new LogOptions(
        level, !format.equals("console"), outputs, parseRotation(values, outputs));
  }

  private static List<String> parseOutputs(Settings values) {
    // An output that is listed twice still gets each line once.
    List<String> outputs = OUTPUTS.of(values).stream().distinct().toList();
    if (outputs.contains("default") && outputs.size() > 1) {
      throw new IllegalArgumentException(
          "--log-outputs cannot combine 'default' with other outputs");
    }
    if (outputs.contains("/dev/null")) {
      return List.of();
    }
    return outputs.isEmpty() || outputs.contains("default") ? List.of("stderr") : outputs;
  }

  private static Optional<RotatingFile.Policy> parseRotation(
      Settings values, List<String> outputs) {
    if (!ROTATE.of(values)) {
      return Optional.empty();
    }
    if (outputs.stream().filter(LogOptions::isFile).count() != 1) {
      throw new IllegalArgumentException("log rotation requires exactly one file in --log-outputs");
    }
    String json = ROTATION.of(values);
    Object content;
    try {
      content =
          new Load(LoadSettings.builder().setSchema(new JsonSchema()).build()).loadFromString(json);
    } catch (YamlEngineException e) {
      throw invalidRotation();
    }
    if (!(content instanceof Map<?, ?> fields)) {
      throw invalidRotation();
    }
    int megabytes = count(fields, "maxsize");
    return Optional.of(
        new RotatingFile.Policy(
            (long) (megabytes == 0 ? DEFAULT_MEGABYTES : megabytes) << MEGABYTE_BITS,
            count(fields, "maxage"),
            count(fields, "maxbackups"),
            isTrue(fields, "localtime"),
            isTrue(fields, "compress")));
  }

  private static int count(Map<?, ?> fields, String name) {
    return switch (find(fields, name)) {
      case null -> 0;
      case Integer count when count >= 0 -> count;
      default -> throw invalidRotation();
    };
  }

  private static boolean isTrue(Map<?, ?> fields, String name) {
    return switch (find(fields, name)) {
      case null -> false;
      case Boolean value -> value;
      default -> throw invalidRotation();
    };
  }

  private static @Nullable Object find(Map<?, ?> fields, String name) {
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      if (String.valueOf(field.getKey()).toLowerCase(Locale.ROOT).equals(name)) {
        return field.getValue();
      }
    }
    return null;
  }

  private static IllegalArgumentException invalidRotation() {
    return new IllegalArgumentException(
        "invalid log rotation config: --log-rotation-config-json must be like "
            + "{\"maxsize\": 100, \"maxage\": 7, \"maxbackups\": 3, \"localtime\": false,"
            + " \"compress\": true}, in megabytes and days");
  }

  /** Whether an output is a file, rather than a standard stream or systemd's journal. */
  public static boolean isFile(String output) {
    return !List.of("stderr", "stdout", JOURNAL).contains(output);
  }
}
