// SPDX-License-Identifier: Apache-2.0
/**
 * Compares the definitions with a transcript of etcd's API. Names, numbers and types are part of
 * the wire format, and the compiler cannot detect errors in them.
 *
 * <p>These tests must not depend on how a server uses the messages. Start reading at {@code
 * WireContractTest}.
 */
@NullMarked
package io.cairn.apiprotos;

import org.jspecify.annotations.NullMarked;
