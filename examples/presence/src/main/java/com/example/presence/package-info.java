// SPDX-License-Identifier: Apache-2.0
/**
 * A program that uses a store to track the running instances of a service.
 *
 * <p>The program depends only on jetcd, not on Cairn. Its tests provide the store. Start reading at
 * {@link com.example.presence.Presence}.
 */
@NullMarked
package com.example.presence;

import org.jspecify.annotations.NullMarked;
