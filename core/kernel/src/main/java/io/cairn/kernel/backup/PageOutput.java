// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

/** Receives the bytes of the file in order. */
interface PageOutput {
  /** An output that discards all bytes. It is used by the pass that computes the file's size. */
  PageOutput NONE =
      new PageOutput() {
        @Override
        public void write(byte[] bytes, int offset, int length) {
          // Discard the bytes, because the caller needs only the page count.
        }

        @Override
        public void zeros(long count) {
          // Discard the bytes, because the caller needs only the page count.
        }
      };

  /** Receives the next bytes. The caller may reuse the array after this method returns. */
  void write(byte[] bytes, int offset, int length);

  /** Receives {@code count} zero bytes. */
  void zeros(long count);
}
