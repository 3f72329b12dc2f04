// SPDX-License-Identifier: Apache-2.0
package com.example.pinned;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import org.junit.jupiter.api.Test;

final class PinnedNetworkTest {
  @Test
  void interfaceIsFoundByItsName() throws IOException {
    String loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress()).getName();

    assertThat(PinnedNetwork.addressOf(loopback).isLoopbackAddress()).isTrue();
    assertThatThrownBy(() -> PinnedNetwork.addressOf("absent"))
        .hasMessageContaining("--pinned-interface");
  }
}
