// SPDX-License-Identifier: Apache-2.0
/**
 * Reads files that hold passwords, tokens and keys, so that one file means the same to every option
 * and plugin. This package knows no format of a key. Start reading at {@link
 * io.cairn.spi.secret.SecretFile}.
 */
@NullMarked
package io.cairn.spi.secret;

import org.jspecify.annotations.NullMarked;
