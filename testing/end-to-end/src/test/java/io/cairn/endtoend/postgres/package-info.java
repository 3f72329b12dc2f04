// SPDX-License-Identifier: Apache-2.0
/** Tests of members on real PostgreSQL servers. */
@NullMarked
package io.cairn.endtoend.postgres;

import org.jspecify.annotations.NullMarked;
