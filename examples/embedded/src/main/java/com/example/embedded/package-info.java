// SPDX-License-Identifier: Apache-2.0
/**
 * A program with an embedded store, in its own JVM.
 *
 * <p>The program must not depend on the store's internals. It uses only the server's options and
 * the services of {@code io.cairn.spi.store}. Start reading at {@link
 * com.example.embedded.Greeting}.
 */
@NullMarked
package com.example.embedded;

import org.jspecify.annotations.NullMarked;
