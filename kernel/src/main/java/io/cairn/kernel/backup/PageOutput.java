// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

/** Receives the bytes of the file in order. */
interface PageOutput {
  /** Discards everything, for the pass that computes the size of the file. */
  PageOutput NONE =
      new PageOutput() {
        @Override
        public void write(byte[] bytes, int offset, int length) {
          // The caller only counts pages.
        }

        @Override
        public void zeros(long count) {
          // The caller only counts pages.
        }
      };

  /** Receives the next bytes; the caller may reuse the array after return. */
  void write(byte[] bytes, int offset, int length);

  /** Receives {@code count} zero bytes. */
  void zeros(long count);
}
