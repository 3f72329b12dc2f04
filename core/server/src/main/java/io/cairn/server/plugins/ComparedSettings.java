// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Settings;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** The versions and options that a member publishes, so that the others can compare theirs. */
public final class ComparedSettings {
  /** A digest is stored, so it is short, and that of a secret is slow to guess from. */
  private static final int DIGEST_BITS = 24;

  private static final int SECRET_ITERATIONS = 100_000;

  private ComparedSettings() {}

  /** The versions of the distribution, and of the plugins that are not part of Cairn's release. */
  public static SortedMap<String, String> versions(Plugins plugins, String distribution) {
    SortedMap<String, String> versions = new TreeMap<>();
    versions.put("distribution", distribution);
    plugins.all().stream()
        .filter(Installed::isForeign)
        .forEach(each -> versions.put("plugin " + each.name(), each.entry().version()));
    return versions;
  }

  /** The digests of those {@code options} that are not at their default. */
  public static SortedMap<String, String> options(List<Option> options, Settings settings) {
    SortedMap<String, String> digests = new TreeMap<>();
    for (Option option : options) {
      String value = normal(option, settings.text(option.name()), settings);
      if (!value.equals(normal(option, option.defaultValue(), settings))) {
        digests.put(option.name(), digest(option, value));
      }
    }
    return digests;
  }

  private static String normal(Option option, String text, Settings settings) {
    return switch (option.type()) {
      case DURATION -> text.isEmpty() ? text : Long.toString(settings.parseNanos(text));
      case WORDS, URLS -> text.strip().replaceAll("\\s*,\\s*", ",");
      case TEXT, BOOL, SIGNED, UNSIGNED -> text;
    };
  }

  private static String digest(Option option, String value) {
    var input =
        new PBEKeySpec(
            value.toCharArray(),
            option.name().getBytes(UTF_8),
            option.secret() ? SECRET_ITERATIONS : 1,
            DIGEST_BITS);
    try {
      return HexFormat.of()
          .formatHex(
              SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                  .generateSecret(input)
                  .getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the Java runtime lacks PBKDF2", e);
    }
  }
}
