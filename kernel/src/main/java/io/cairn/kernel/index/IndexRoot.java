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
 * @param putKeyBytes the same, by {@link KeyIndex#bytesOfKey}
 * @param freedBytes the part of {@code putBytes} that compactions have removed
 */
public record IndexRoot(
    int page,
    long revision,
    long alive,
    long epoch,
    int leasedPage,
    long putBytes,
    long putKeyBytes,
    long freedBytes) {
  /** What the records count toward the size of the store. */
  public long recordBytes() {
    return putBytes - freedBytes;
  }
}
