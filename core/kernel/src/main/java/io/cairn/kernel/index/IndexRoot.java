// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * Identifies a published state of the index; {@link KeyIndex#tryView} pins it for reading.
 *
 * @param page the root page
 * @param revision the newest revision in this state
 * @param alive the number of keys that exist in this state
 * @param epoch the sequence number of this publication, starting at 1
 * @param leasedPage the root page of the tree of leased keys
 * @param putBytes the size of all puts that the index has had, by {@link RecordSize#counted}
 * @param freedBytes the part of {@code putBytes} that compactions have removed
 * @param records how many puts and deletions no compaction has removed
 * @param deletions how many of them are deletions
 * @param deletionBytes what those would count as puts without a value
 */
public record IndexRoot(
    int page,
    long revision,
    long alive,
    long epoch,
    int leasedPage,
    long putBytes,
    long freedBytes,
    long records,
    long deletions,
    long deletionBytes) {
  /** What the records count toward the size of the store. */
  public long recordBytes() {
    return putBytes - freedBytes;
  }
}
