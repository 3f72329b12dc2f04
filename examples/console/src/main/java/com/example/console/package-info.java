// SPDX-License-Identifier: Apache-2.0
/**
 * A program that embeds a store and uses the store's console to show its data in a browser.
 *
 * <p>The program needs only the console's address, and must not depend on the console's internals.
 * Start reading at {@link com.example.console.ExampleStore}.
 */
@NullMarked
package com.example.console;

import org.jspecify.annotations.NullMarked;
