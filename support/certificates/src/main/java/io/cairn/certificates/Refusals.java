// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import java.security.cert.CertificateException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Builds the messages for refused certificates. Each message begins with etcd's wording, because
 * operators search for that text, and ends with the remedy. Names are truncated, because they come
 * from the remote side and can be arbitrarily long.
 */
public final class Refusals {
  private static final int NAME_CHARS_MAX = 256;
  private static final int NAMES_MAX = 20;

  private Refusals() {}

  @SuppressWarnings("AnnotateFormatMethod") // This module does not depend on the annotation.
  public static CertificateException of(String format, Object... arguments) {
    return new CertificateException(format.formatted(arguments));
  }

  public static String quote(String name) {
    return '"' + shorten(name) + '"';
  }

  public static String list(List<String> names) {
    return names.stream().limit(NAMES_MAX).map(Refusals::shorten).collect(Collectors.joining(", "))
        + (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "");
  }

  private static String shorten(String name) {
    return name.length() > NAME_CHARS_MAX ? name.substring(0, NAME_CHARS_MAX) + "..." : name;
  }
}
