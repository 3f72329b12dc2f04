// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.cairn.kernel.directory.ImageLocation;
import io.cairn.kernel.index.LeafEncoder;
import io.cairn.spi.environment.DiskFile;
import io.cairn.virtualtime.VirtualDisk;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ImageHeaderTest {
  private static final ImageHeader HEADER =
      new ImageHeader(new ImageLocation.Owner(1, 2, 3, 4), 5, 6, 7, 8, 9, 10);

  @ParameterizedTest
  @ValueSource(ints = {2, 3, LeafEncoder.VERSION})
  void versionWithTheSameLayoutOfLeavesIsRead(int version) throws IOException {
    assertThat(readAs(version)).isEqualTo(HEADER);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, LeafEncoder.VERSION + 1})
  void otherVersionIsRefused(int version) {
    assertThatIOException().isThrownBy(() -> readAs(version)).withMessageContaining("format");
  }

  private static ImageHeader readAs(int version) throws IOException {
    VirtualDisk disk = new VirtualDisk();
    disk.replace("image", new byte[0]);
    try (DiskFile file = disk.open("image")) {
      HEADER.write(file, version);
      return ImageHeader.read(file);
    }
  }
}
