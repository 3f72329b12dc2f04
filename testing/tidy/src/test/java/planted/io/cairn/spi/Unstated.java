// SPDX-License-Identifier: Apache-2.0
package planted.io.cairn.spi;

import com.google.protobuf.ByteString;
import io.cairn.tidy.Breaks;

/** Declares no threading contract, and exposes a third-party library. */
@Breaks("SPI_STATES_ITS_THREADING")
public interface Unstated {
  /** Returns a library type, on which every implementation would have to depend. */
  @Breaks("SPI_IS_SELF_CONTAINED")
  ByteString bytes();
}
