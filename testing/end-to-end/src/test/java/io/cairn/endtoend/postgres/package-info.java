// SPDX-License-Identifier: Apache-2.0
/** Real PostgreSQL servers for tests, and the tests of the journal on them. */
@NullMarked
package io.cairn.endtoend.postgres;

import org.jspecify.annotations.NullMarked;
