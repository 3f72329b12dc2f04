// SPDX-License-Identifier: Apache-2.0
/**
 * Tools for backends that keep files: an exclusive lock on a directory (S9), and unpacking of
 * native libraries.
 *
 * <p>This package is optional; it is not part of a backend's contract. It is in the SPI because the
 * SPI is the only module that all backends depend on. Also, all backends in a process must share
 * the lock, even if they have different class loaders. This is the only package of the SPI that
 * touches files, and it must never know what an engine keeps in those files.
 *
 * <p>Start reading at {@link io.cairn.spi.storage.files.DirectoryLock}.
 */
@NullMarked
package io.cairn.spi.storage.files;

import org.jspecify.annotations.NullMarked;
