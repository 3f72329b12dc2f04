// SPDX-License-Identifier: Apache-2.0
/** Tests of discovery. They use package-private classes of the server. */
@NullMarked
package io.cairn.distribution.discovery;

import org.jspecify.annotations.NullMarked;
