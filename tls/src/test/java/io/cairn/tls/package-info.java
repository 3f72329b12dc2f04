// SPDX-License-Identifier: Apache-2.0
/** Tests of TLS configured from PEM files. The TLS engines communicate in memory. */
@NullMarked
package io.cairn.tls;

import org.jspecify.annotations.NullMarked;
