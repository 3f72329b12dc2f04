// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.distribution.config.ConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The input is a configuration file. It must resolve or be refused with {@link ConfigException}.
 */
final class ConfigFileFuzzTarget {
  /** A path in the temporary working directory of the fuzzer. */
  private static final Path FILE = Path.of("cairn.yml");

  private ConfigFileFuzzTarget() {}

  static List<byte[]> seeds() {
    Stream<String> documents =
        Stream.of(
            "{\"name\":\t\"m1\", \"quota-backend-bytes\": 8.5e+09, \"log-outputs\": [\"stderr\"]}",
            "client-transport-security:\n  cert-file: &f a.pem\n  key-file: *f\n  auto-tls: no\n",
            """
            discovery-config: &d
              endpoints: [a, b]
              secure: &s {cert: a}
            socket-options: *s
            """,
            "---\nname: !!str 1\nsnapshot-count: !!int 0x10\n? [a]\n: |\n  text\n");
    Stream<String> options =
        Standard.TABLE.all().stream().map(o -> o.name() + ": " + o.defaultValue());
    return Stream.concat(
            Stream.concat(documents, options).map(text -> text.getBytes(UTF_8)),
            Stream.of("name: m1".getBytes(StandardCharsets.UTF_16)))
        .toList();
  }

  static void check(byte[] input) throws IOException {
    Files.write(FILE, input);
    FlagFuzzTarget.resolve(List.of("--config-file=" + FILE));
  }
}
