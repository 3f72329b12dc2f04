// SPDX-License-Identifier: Apache-2.0
/**
 * Data that each release has written: a Raft cluster, its archive, and a PostgreSQL schema. {@code
 * FreezeRelease} adds those of a release, and {@code FrozenDataIT} opens them all.
 */
@NullMarked
package io.cairn.endtoend.frozen;

import org.jspecify.annotations.NullMarked;
