// SPDX-License-Identifier: Apache-2.0
/** The check of a part's metrics, which several kits share. */
@NullMarked
package io.cairn.conformancetests.metrics;

import org.jspecify.annotations.NullMarked;
