// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.environment.TypedText;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.math.BigInteger;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when a tool fails. The message is a single line that gives the cause and the remedy. */
public class ToolException extends Exception {
  /** The exit code for an unknown output format. */
  public static final int FORMAT = 4;

  /** The exit code for invalid arguments. */
  public static final int ARGUMENTS = 128;

  private static final long serialVersionUID = 1L;
  private static final int GENERAL = 1;

  private final int exitCode;

  /** Creates an exception with the general exit code. */
  public ToolException(String message) {
    this(message, GENERAL);
  }

  public ToolException(String message, int exitCode) {
    super(message);
    this.exitCode = exitCode;
  }

  /**
   * Creates an exception with a cause. If {@code message} is null, the message is taken from the
   * cause.
   */
  public ToolException(@Nullable String message, Throwable cause) {
    super(message == null ? cause.toString() : message, cause);
    this.exitCode = GENERAL;
  }

  /** Rejects the value of an option without repeating it, because it may be a misplaced secret. */
  public static ToolException invalidValue(String option, String expected) {
    return new ToolException(
        "invalid argument for \"%s\" flag: it must be %s".formatted(option, expected));
  }

  /** Parses the value of an option as a non-negative integer. */
  public static long requireCount(String option, String value) throws ToolException {
    if (!value.matches("\\+?\\d+") || new BigInteger(value).bitLength() >= Long.SIZE) {
      throw invalidValue(option, "a non-negative integer");
    }
    return Long.parseLong(value);
  }

  /** Refuses the argument or variable {@code what} if its text could not be decoded. */
  public static void requireDecoded(String what, String text) throws ToolException {
    Optional<String> error = TypedText.findDecodingError(what, text);
    if (error.isPresent()) {
      throw new ToolException(error.get(), ARGUMENTS);
    }
  }

  /** The exit code of the process, as in etcd's tools. */
  public int exitCode() {
    return exitCode;
  }

  /** The reason for which a member has refused a request, if that is the cause. */
  public @Nullable Reason refusal() {
    for (Throwable cause = getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof StoreException refusal) {
        return refusal.reason();
      }
    }
    return null;
  }
}
