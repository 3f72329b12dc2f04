// SPDX-License-Identifier: Apache-2.0
/**
 * A custom distribution: etcd's API over gRPC, Raft, LMDB, and nothing else in the binary.
 *
 * <p>{@link com.example.smallserver.SmallServer} lists the modules to include. This package must
 * never depend on the internals of those modules.
 */
@NullMarked
package com.example.smallserver;

import org.jspecify.annotations.NullMarked;
