// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.store.AuthRequest;
import java.util.function.Supplier;

/** The source of a client's tokens. */
public sealed interface Credentials {
  /** The client is anonymous, or its certificate names the user. */
  record None() implements Credentials {}

  /** The client logs in. */
  record Password(AuthRequest.Authenticate login) implements Credentials {}

  /** The application supplies tokens. */
  record Tokens(Supplier<String> source) implements Credentials {}
}
