// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Uploads archive segments one at a time, reusing a single buffer.
 *
 * <p><b>Blocking.</b> {@link #uploadPart} and {@link #finish} block on the object store.
 * <b>Failure.</b> If either method fails, the caller must repeat that call or begin another
 * segment.
 */
@OnLane("owner")
public final class SegmentWriter {
  private final Timeline timeline;
  private final int fullBytes;
  private final Rng rng;
  private final ObjectBuffer buffer;

  private Segment.Id id = new Segment.Id(0, 0);
  private int parts;
  private long bytes;

  /** The object whose upload has failed, kept for the retry. */
  private @Nullable Bytes unsent;

  /** Creates a writer whose target object size is {@code objectBytes}. */
  public SegmentWriter(Timeline timeline, int objectBytes, Rng rng) {
    this.timeline = timeline;
    // An object counts as full at three quarters of the target size, so that its last item usually
    // still fits.
    this.fullBytes = objectBytes - objectBytes / 4;
    this.rng = rng;
    this.buffer = new ObjectBuffer(objectBytes);
  }

  /** Begins a segment at the time {@code millis}, and discards any unfinished segment. */
  public void begin(long millis) {
    id = new Segment.Id(millis, rng.next());
    parts = 0;
    bytes = 0;
    unsent = null;
    buffer.clear();
  }

  /** Appends an item to the current object. */
  public void add(Item item) {
    int before = buffer.length();
    ItemFormat.write(item, buffer);
    bytes += buffer.length() - before;
  }

  /** Whether the current object should be uploaded before more is added. */
  public boolean isFull() {
    return buffer.length() >= fullBytes || unsent != null;
  }

  /** Whether the segment is so large that the caller should finish it at the next opportunity. */
  public boolean isLarge() {
    return bytes >= fullBytes / 2;
  }

  /** Returns the number of parts uploaded so far for the current segment. */
  public int parts() {
    return parts;
  }

  /** Uploads the buffered object as the segment's next part. */
  public void uploadPart() throws IOException {
    upload(id.partName(parts));
    parts++;
  }

  /** Completes the segment by uploading the buffered data as its last object. */
  public Segment finish(Segment.Kind kind, Point from, Point to, long millis) throws IOException {
    Segment segment = new Segment(kind, from, to, Math.max(0, millis), bytes, parts, id);
    upload(segment.name());
    return segment;
  }

  /** Deletes the parts of a segment that will not be finished. */
  public void deleteParts() throws IOException {
    for (; parts > 0; parts--) {
      timeline.delete(id.partName(parts - 1));
    }
  }

  private void upload(String name) throws IOException {
    String path = timeline.path(name);
    Bytes object = unsent != null ? unsent : buffer.seal(path, timeline.keys(), rng);
    try {
      timeline.store().put(path, object);
    } catch (IOException e) {
      unsent = object;
      buffer.release();
      throw e;
    }
    unsent = null;
    buffer.clear();
  }
}
