// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.distribution.config.ServerConfig.Log;
import io.cairn.environment.RotatingFile;
import io.cairn.spi.environment.EventLog.Level;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.JsonSchema;

/** Resolves the logging options. */
final class LogOptions {
  private static final int DEFAULT_MEGABYTES = 100;
  private static final int MEGABYTE_BITS = 20;

  private final Configuration values;

  LogOptions(Configuration values) {
    this.values = values;
  }

  /**
   * Returns the logging configuration.
   *
   * @throws ConfigException if an option is invalid
   */
  Log resolve() {
    if (!values.text("logger").equals("zap")) {
      throw ConfigException.invalid("unknown logger option \"" + values.text("logger") + "\"");
    }
    Level level =
        switch (values.text("log-level").toLowerCase(Locale.ROOT)) {
          case "debug" -> Level.DEBUG;
          case "info", "" -> Level.INFO;
          case "warn", "warning" -> Level.WARN;
          case "error" -> Level.ERROR;
          case "dpanic", "panic", "fatal" -> Level.FATAL;
          default ->
              throw ConfigException.invalid(
                  "unrecognized level: \""
                      + values.text("log-level")
                      + "\", supported values debug,info,warn,error,panic,fatal");
        };
    String format = values.text("log-format");
    if (!format.isEmpty() && !format.equals("json") && !format.equals("console")) {
      throw ConfigException.invalid(
          "unknown log format: " + format + ", supported values json, console");
    }
    List<String> outputs = outputs();
    return new Log(level, !format.equals("console"), outputs, rotation(outputs));
  }

  private List<String> outputs() {
    // An output that is listed twice still gets each line once.
    List<String> outputs = values.words("log-outputs").stream().distinct().toList();
    if (outputs.contains("default") && outputs.size() > 1) {
      throw ConfigException.invalid("--log-outputs cannot combine 'default' with other outputs");
    }
    if (outputs.contains("/dev/null")) {
      return List.of();
    }
    return outputs.isEmpty() || outputs.contains("default") ? List.of("stderr") : outputs;
  }

  private Optional<RotatingFile.Policy> rotation(List<String> outputs) {
    if (!values.isTrue("enable-log-rotation")) {
      return Optional.empty();
    }
    if (outputs.stream().filter(Log::isFile).count() != 1) {
      throw ConfigException.invalid("log rotation requires exactly one file in --log-outputs");
    }
    String json = values.text("log-rotation-config-json");
    Object content;
    try {
      content =
          new Load(LoadSettings.builder().setSchema(new JsonSchema()).build()).loadFromString(json);
    } catch (YamlEngineException e) {
      throw invalidRotation(json);
    }
    if (!(content instanceof Map<?, ?> fields)) {
      throw invalidRotation(json);
    }
    int megabytes = count(json, fields, "maxsize");
    return Optional.of(
        new RotatingFile.Policy(
            (long) (megabytes == 0 ? DEFAULT_MEGABYTES : megabytes) << MEGABYTE_BITS,
            count(json, fields, "maxage"),
            count(json, fields, "maxbackups"),
            isTrue(json, fields, "localtime"),
            isTrue(json, fields, "compress")));
  }

  private static int count(String json, Map<?, ?> fields, String name) {
    return switch (find(fields, name)) {
      case null -> 0;
      case Integer count when count >= 0 -> count;
      default -> throw invalidRotation(json);
    };
  }

  private static boolean isTrue(String json, Map<?, ?> fields, String name) {
    return switch (find(fields, name)) {
      case null -> false;
      case Boolean value -> value;
      default -> throw invalidRotation(json);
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

  private static ConfigException invalidRotation(String json) {
    return ConfigException.invalid(
        "invalid log rotation config: --log-rotation-config-json=%s must be like %s"
            .formatted(
                json,
                "{\"maxsize\": 100, \"maxage\": 7, \"maxbackups\": 3, \"localtime\": false,"
                    + " \"compress\": true}, in megabytes and days"));
  }
}
