// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Reason;

/**
 * A write may have taken effect, or may still do so. The client does not repeat such a write.
 *
 * <p>It is safe to repeat a transaction whose own effect makes its condition false, such as one
 * that requires {@link Entry#isUnchanged}.
 */
public final class OutcomeUnknownException extends CairnException {
  private static final long serialVersionUID = 1L;

  OutcomeUnknownException(String message, Reason reason, boolean isRetryable) {
    super(message + "; the write may have taken effect", reason, isRetryable);
  }
}
