// SPDX-License-Identifier: Apache-2.0
/**
 * Many watchers at a time: random ones beside a model, and load with clients that do not read.
 * Start reading at {@link io.cairn.endtoend.watch.RandomWatchersTest}.
 */
@NullMarked
package io.cairn.endtoend.watch;

import org.jspecify.annotations.NullMarked;
