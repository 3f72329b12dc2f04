// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * The codes with which a plugin refuses a request. A gRPC client gets the status code of the same
 * name.
 *
 * {@snippet :
 * throw Refusal.INVALID_ARGUMENT.because("the value must be JSON");
 * }
 */
public enum Refusal {
  /** The request is wrong, whatever the state of the store. The HTTP status is 400. */
  INVALID_ARGUMENT,
  /** The request is not allowed in the current state. The HTTP status is 400. */
  FAILED_PRECONDITION,
  /** The caller may not make the request. The HTTP status is 403. */
  PERMISSION_DENIED,
  /** The request names something that does not exist. The HTTP status is 404. */
  NOT_FOUND,
  /** The caller has reached a limit, and may try again later. The HTTP status is 429. */
  RESOURCE_EXHAUSTED,
  /** The plugin has failed. The HTTP status is 500. */
  INTERNAL,
  /** The plugin cannot decide at the moment, and clients may retry. The HTTP status is 503. */
  UNAVAILABLE;

  /** Returns the exception that refuses a request with this code and a message for the client. */
  public StoreException because(String message) {
    return new StoreException(new Reason.Refused(this, message));
  }
}
