// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class NettyVersionTest {
  @Test
  void olderPartsAreRefusedByNameWithWhatToDo() {
    List<String> parts =
        List.of(
            "netty-common 4.1.118.Final",
            "netty-handler 4.2.15.Final",
            "netty-tcnative-classes 2.0.74.Final");

    assertThatThrownBy(() -> NettyVersion.check(parts))
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("netty-common 4.1.118.Final")
        .hasMessageContaining("io.cairn:cairn-bom");
  }

  @Test
  void releaseThatTheServerIsBuiltWithIsAccepted() throws StartFailure {
    NettyVersion.check();
  }
}
