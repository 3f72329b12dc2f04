// SPDX-License-Identifier: Apache-2.0
/**
 * The process and its JVM: signals, systemd, the logs of libraries, and the division of memory.
 * This package does not depend on how a member starts. Start reading at {@link
 * io.cairn.server.process.MemoryPlan}.
 */
@NullMarked
package io.cairn.server.process;

import org.jspecify.annotations.NullMarked;
