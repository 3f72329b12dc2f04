// SPDX-License-Identifier: Apache-2.0
/**
 * The write-ahead log, which stores a member's entries and votes on disk.
 *
 * <p>The log is the only data that Cairn syncs before responding. The package knows entries and
 * hard state as the core defines them, and files through {@code io.cairn.spi.environment.Disk}; it
 * must never learn the meaning of a command, the leader, or the time.
 *
 * <h2>Files</h2>
 *
 * <p>The log is a sequence of segments of one size, {@code <sequence in 16 hex digits>.wal}. Long
 * before a segment is needed, it is filled with zeros, synced and renamed, and its directory is
 * synced. Starting to use a segment therefore changes no file-system metadata. Segments are
 * recycled after compaction.
 *
 * <pre>
 * segment  = header, the same header again, batch...
 * header   = crc, magic, version, key id, cluster, member, incarnation, sequence, salt,
 *            previous sequence, previous end, chain, continued,
 *            previous index                                             512 bytes in all
 * batch    = crc, magic, body length, frame count, durable sequence, durable offset, commit,
 *            chain, key id                                              48 bytes, then its frames
 * frame    = crc, length, term, index, kind, format, flags, 0, key id   32 bytes, then the payload,
 *                                                                       zeros up to 8 bytes
 * </pre>
 *
 * <p>Numbers are little endian. A checksum is CRC-32C over the salt, the batch's offset and all
 * bytes of the batch up to the end of its frame: a frame is valid only at its own position and
 * after the records that precede it. The chain of a batch is the last checksum of the batch before
 * it. The salt is derived from the log's identity and the segment's sequence number, so the former
 * content of a recycled file is never valid.
 *
 * <h2>Invalid records</h2>
 *
 * <p>A batch records which position of the log was durable when it was written. A <em>seal</em> is
 * a batch that marks the whole log as durable. A seal is written at shutdown, and whenever the log
 * has been idle for a moment. When recovery finds an invalid record, there are two cases. If a
 * valid batch shows that the record had been durable, the log is damaged: it refuses to open,
 * naming file and offset. Otherwise the record belongs to the writes that were in flight, which
 * were never acknowledged. The record and everything after it are removed.
 *
 * <p>Start reading at {@link io.cairn.consensusraft.wal.Wal}, then {@code WalRecovery}.
 */
@NullMarked
package io.cairn.consensusraft.wal;

import org.jspecify.annotations.NullMarked;
