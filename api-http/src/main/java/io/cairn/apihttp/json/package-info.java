// SPDX-License-Identifier: Apache-2.0
/**
 * Converts between protobuf and the JSON of etcd's gateway. This package does not deal with HTTP.
 * Start reading at {@code RequestJson} and {@code ResponseJson}.
 */
@NullMarked
package io.cairn.apihttp.json;

import org.jspecify.annotations.NullMarked;
