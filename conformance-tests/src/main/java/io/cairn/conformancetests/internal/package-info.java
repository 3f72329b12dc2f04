// SPDX-License-Identifier: Apache-2.0
/** What the packages of the kits share. It is not published API, and may change in any release. */
@NullMarked
package io.cairn.conformancetests.internal;

import org.jspecify.annotations.NullMarked;
