// SPDX-License-Identifier: Apache-2.0
/** A program that names only the client. */
@org.jspecify.annotations.NullMarked
module com.example {
  requires io.cairn.client;
}
