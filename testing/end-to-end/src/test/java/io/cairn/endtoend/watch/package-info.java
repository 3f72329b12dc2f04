// SPDX-License-Identifier: Apache-2.0
/**
 * Tests with many concurrent watchers: random watchers compared with a model, and load tests with
 * clients that do not read. Start reading at {@link io.cairn.endtoend.watch.RandomWatchersTest}.
 */
@NullMarked
package io.cairn.endtoend.watch;

import org.jspecify.annotations.NullMarked;
