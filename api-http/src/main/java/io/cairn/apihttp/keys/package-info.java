// SPDX-License-Identifier: Apache-2.0
/**
 * Exposes keys as resources under {@code /kv}, for plain HTTP clients. Start reading at {@code
 * KeyEndpoints}.
 */
@NullMarked
package io.cairn.apihttp.keys;

import org.jspecify.annotations.NullMarked;
