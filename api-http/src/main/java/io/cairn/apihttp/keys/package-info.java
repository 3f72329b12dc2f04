// SPDX-License-Identifier: Apache-2.0
/**
 * Keys as resources below {@code /kv}, for plain HTTP clients. Start reading at {@code
 * KeyEndpoints}.
 */
@NullMarked
package io.cairn.apihttp.keys;

import org.jspecify.annotations.NullMarked;
