// SPDX-License-Identifier: Apache-2.0
/** Race tests that need access to this package. */
@NullMarked
package io.cairn.server.audit;

import org.jspecify.annotations.NullMarked;
