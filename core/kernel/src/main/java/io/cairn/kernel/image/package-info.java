// SPDX-License-Identifier: Apache-2.0
/**
 * An image of the key index on disk. With an image, startup has to read only the newest records of
 * the engine.
 *
 * <p>The image is a cache. The engine contains no reference to the image, so even a release without
 * image support can use the engine. At startup, the member checks the {@link
 * io.cairn.kernel.image.ImageHeader} against the engine, and removes the image if it is unusable.
 *
 * <p>{@link io.cairn.kernel.image.ImageKeeper} decides when an image is written, {@link
 * io.cairn.kernel.image.ImageWriter} writes it while entries are applied, and {@link
 * io.cairn.kernel.image.ImageLoader} loads it. This package must never change the engine's content,
 * and a failure in this package must never stop the member.
 */
@NullMarked
package io.cairn.kernel.image;

import org.jspecify.annotations.NullMarked;
