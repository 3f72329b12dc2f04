// SPDX-License-Identifier: Apache-2.0
/**
 * What the server and the tools do only in the container image. Start at {@link
 * io.cairn.server.container.Container}.
 */
@NullMarked
package io.cairn.server.container;

import org.jspecify.annotations.NullMarked;
