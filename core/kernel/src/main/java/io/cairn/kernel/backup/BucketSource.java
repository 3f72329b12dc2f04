// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import io.cairn.spi.storage.Cursor;
import io.cairn.spi.store.Bytes;
import java.util.function.Supplier;

/**
 * The entries of a bucket.
 *
 * @param name the bucket's name
 * @param entries opens a cursor over the entries; all cursors return the same entries, in ascending
 *     order
 */
public record BucketSource(Bytes name, Supplier<Cursor> entries) {}
