// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of the audit log with the default plugins. They use package-private classes of the server.
 */
@NullMarked
package io.cairn.distribution.audit;

import org.jspecify.annotations.NullMarked;
