// SPDX-License-Identifier: Apache-2.0
/** Access control that builds on Cairn's users and roles. */
@NullMarked
package com.example.strict;

import org.jspecify.annotations.NullMarked;
