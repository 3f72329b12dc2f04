// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the environment variables that configure etcdctl. */
final class EtcdctlVariables {
  private static final String PREFIX = "ETCDCTL_";
  private static final Pattern DURATION_PART = Pattern.compile("(\\d*\\.?\\d+)(ns|us|ms|s|m|h)");

  private final Map<String, String> variables;

  EtcdctlVariables(Map<String, String> variables) {
    this.variables = variables;
  }

  void applyTo(ClientBuilder builder) {
    find("ENDPOINTS").ifPresent(builder::endpoints);
    find("CACERT").map(Path::of).ifPresent(builder::caCertificates);
    if (find("CERT").isPresent() || find("KEY").isPresent()) {
      builder.clientCertificate(Path.of(require("CERT", "KEY")), Path.of(require("KEY", "CERT")));
    }
    if (find("USER").isPresent() || find("PASSWORD").isPresent()) {
      String user = require("USER", "PASSWORD");
      int colon = user.indexOf(':');
      if (colon < 0 || find("PASSWORD").isPresent()) {
        builder.password(user, require("PASSWORD", "USER"));
      } else {
        builder.password(user.substring(0, colon), user.substring(colon + 1));
      }
    }
    find("AUTH_JWT_TOKEN").ifPresent(token -> builder.token(() -> token));
    findDuration("COMMAND_TIMEOUT").ifPresent(builder::timeout);
    findDuration("DIAL_TIMEOUT").ifPresent(builder::connectTimeout);
  }

  private Optional<String> find(String name) {
    return Optional.ofNullable(variables.get(PREFIX + name)).filter(value -> !value.isEmpty());
  }

  private String require(String name, String neededBy) {
    return find(name)
        .orElseThrow(
            () -> new IllegalArgumentException(PREFIX + neededBy + " needs " + PREFIX + name));
  }

  private Optional<Duration> findDuration(String name) {
    return find(name)
        .map(text -> {
          double nanos =
              DURATION_PART
                  .matcher(text)
                  .results()
                  .mapToDouble(part -> Double.parseDouble(part.group(1)) * nanosOf(part.group(2)))
                  .sum();
          if (nanos < 1 || !DURATION_PART.matcher(text).replaceAll("").isEmpty()) {
            throw new IllegalArgumentException(
                PREFIX + name + " must be a duration such as 5s or 1m30s, but is '" + text + "'");
          }
          return Duration.ofNanos((long) nanos);
        });
  }

  private static double nanosOf(String unit) {
    return switch (unit) {
      case "h" -> 3600e9;
      case "m" -> 60e9;
      case "s" -> 1e9;
      case "ms" -> 1e6;
      case "us" -> 1e3;
      default -> 1;
    };
  }
}
