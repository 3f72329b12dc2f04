// SPDX-License-Identifier: Apache-2.0
/**
 * The messages with which {@code cairnutl} and the console inspect a member. They are JSON, and are
 * private to Cairn. A release may add fields and questions, because members of two releases
 * exchange them too.
 */
@NullMarked
package io.cairn.operations.inspection;

import org.jspecify.annotations.NullMarked;
