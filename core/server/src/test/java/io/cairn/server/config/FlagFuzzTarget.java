// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.config.ConfigException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The input is a command line with one argument per line. It must resolve or be refused with {@link
 * ConfigException}, and the parser must accept its own canonical values unchanged.
 */
final class FlagFuzzTarget {
  private FlagFuzzTarget() {}

  static List<byte[]> seeds() {
    return Stream.concat(
            Standard.TABLE.all().stream().map(o -> "--" + o.name() + "=" + o.defaultValue()),
            Stream.of(
                "-name\nm1\n--initial-cluster=m1=http://localhost:2380,m2=https://[::1]:2380",
                "--listen-client-urls=unix://a:1,https://[fe80::1%251]:1\n--auto-tls\n"
                    + "--advertise-client-urls=https://a:1\n--cipher-suites=TLS_AES_128_GCM_SHA256",
                "--auth-token=jwt,pub-key=a,priv-key=b,sign-method=RS256,ttl=1h30m",
                "--auto-compaction-mode=revision\n--auto-compaction-retention=0x1_0",
                "--feature-gates=LeaseCheckpoint=true\n--memory-budget=1G",
                """
                --enable-log-rotation
                --log-outputs=a.log
                --log-rotation-config-json={"maxsize":1}
                """))
        .map(line -> line.getBytes(UTF_8))
        .toList();
  }

  static void check(byte[] input) {
    List<String> arguments = new String(input, UTF_8).lines().toList();
    Map<String, String> flags;
    try {
      flags = Entry.values(FlagParser.parse(arguments, Standard.TABLE));
    } catch (ConfigException e) {
      return;
    }
    List<String> canonical = flags.entrySet().stream().map(flag -> "--" + flag).toList();
    assertThat(Entry.values(FlagParser.parse(canonical, Standard.TABLE))).isEqualTo(flags);
    // The fuzzer must not choose a file to read.
    if (!flags.containsKey("config-file")) {
      resolve(arguments);
    }
  }

  /** Fails on any exception that would terminate the server with a stack trace. */
  static void resolve(List<String> arguments) {
    try {
      Configuration configuration = Configuration.read(arguments, Map.of());
      var _ = configuration.resolve();
      var _ = configuration.notices();
    } catch (ConfigException e) {
      assertThat(e.getMessage()).isNotBlank();
    }
  }
}
