// SPDX-License-Identifier: Apache-2.0
/** The kit for routes. Start with {@link io.cairn.conformancetests.route.RouteConformance}. */
@NullMarked
package io.cairn.conformancetests.route;

import org.jspecify.annotations.NullMarked;
