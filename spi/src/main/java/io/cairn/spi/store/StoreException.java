// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * A refused request (V7). The exception has no stack trace, because a refusal is a normal response.
 */
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // Exceptions are not serialized here.
  private final Reason reason;

  /** Creates a refusal for {@code reason}. */
  public StoreException(Reason reason) {
    super(null, null, false, false);
    this.reason = reason;
  }

  /** Creates a refusal with its own message, for Java callers. Transports send only the reason. */
  public StoreException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  /** The reason as a sentence. It is built on demand, because transports do not need it. */
  @Override
  public String getMessage() {
    String own = super.getMessage();
    return own == null ? ReasonText.of(reason) : own;
  }

  /** Why the request was refused. */
  public Reason reason() {
    return reason;
  }
}
