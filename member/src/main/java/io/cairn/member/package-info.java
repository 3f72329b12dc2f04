// SPDX-License-Identifier: Apache-2.0
/** Assembles one member, and decides what it does with its data when it starts. */
@NullMarked
package io.cairn.member;

import org.jspecify.annotations.NullMarked;
