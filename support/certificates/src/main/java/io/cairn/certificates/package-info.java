// SPDX-License-Identifier: Apache-2.0
/**
 * Reads PEM files and verifies certificates by Go's rules, for the TLS plugin and the Java client.
 * This package is not part of the published API. It opens no sockets, and knows no options.
 *
 * <p>Start reading at {@code ChainVerifier}. The tests are in the module {@code tls}, which can
 * issue certificates and perform handshakes.
 */
@NullMarked
package io.cairn.certificates;

import org.jspecify.annotations.NullMarked;
