// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.environment.TypedText;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;

/**
 * Hides the arguments and the archive's variables in errors and log lines, if they could be secret.
 * Words of lower-case letters stay, because commands, backends and decorators have such names.
 */
public final class SecretFilter extends FilterOutputStream {
  private static final String MEMBER_NAME = "--name";

  private final Charset charset;
  private final List<String> values;

  private SecretFilter(PrintStream target, List<String> arguments) {
    super(target);
    charset = target.charset();
    values = suspects(arguments);
  }

  /** Returns the values that {@link TypedText#hide} must examine. */
  public static List<String> suspects(List<String> arguments) {
    List<String> values = new ArrayList<>();
    String previous = "";
    for (String argument : arguments) {
      String value = argument.replaceFirst("^--?[a-z-]+(s3-[a-z-]+)?(=|$)|^-w", "");
      boolean isMemberName = previous.equals(MEMBER_NAME) || argument.startsWith(MEMBER_NAME + "=");
      if (!value.matches(isMemberName ? "[\\w.-]+" : "[a-z-]+(\\+[a-z-]+)*")) {
        values.add(value);
      }
      previous = argument;
    }
    System.getenv()
        .forEach((name, value) -> {
          if (name.startsWith("ETCD_ARCHIVE_") && !value.matches("[a-z-]+")) {
            values.add(value);
          }
        });
    return values;
  }

  /** Returns a stream that filters each printed string on its way to {@code target}. */
  public static PrintStream around(PrintStream target, List<String> arguments) {
    return new PrintStream(new SecretFilter(target, arguments), true, target.charset());
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    out.write(TypedText.hide(new String(bytes, offset, length, charset), values).getBytes(charset));
  }
}
