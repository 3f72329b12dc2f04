// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of the object store that holds a continuous backup.
 *
 * <p>The store sees only names and opaque bytes. The member decides what the objects contain, and
 * encrypts them before the store sees them. A name consists of segments that are separated by
 * {@code /}. A segment consists of lower-case ASCII letters, digits, {@code -} and {@code .}, does
 * not begin with {@code .}, and has at most 255 characters. An object's name is never used as a
 * directory in another object's name.
 *
 * <ul>
 *   <li><b>B1</b> After {@code put} has returned, the object is durable, and {@code get} returns
 *       exactly its content. An object has at least 1 and at most {@link
 *       io.cairn.spi.archive.ObjectStore#OBJECT_BYTES_MAX} bytes.
 *   <li><b>B2</b> An object appears whole or not at all, also if {@code put} fails. A name may be
 *       put again, with the same content.
 *   <li><b>B3</b> {@code get} reports an object as absent only if the store says so. Any other
 *       problem is an {@link java.io.IOException}.
 *   <li><b>B4</b> {@code list} reports the names with the prefix that sort after the given name, in
 *       ascending byte order, each once, until the visitor declines. It includes every object that
 *       was put, and no object that was deleted, before the call.
 *   <li><b>B5</b> {@code delete} removes one object. It succeeds if the object does not exist.
 *   <li><b>B6</b> Stores that are opened with the same URL have the same objects. A store sees no
 *       objects outside its URL, even if another URL begins with the same characters.
 *   <li><b>B7</b> Several threads and processes may use a store at the same time.
 * </ul>
 *
 * <p>Start at {@link io.cairn.spi.archive.ObjectStore}.
 */
@NullMarked
package io.cairn.spi.archive;

import org.jspecify.annotations.NullMarked;
