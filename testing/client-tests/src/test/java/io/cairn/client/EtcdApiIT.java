// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The API against a real etcd. {@code -Detcd=PROGRAM} selects another version. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EtcdApiIT extends RemoteSuite implements MemberContract {
  private final String url = freeUrl();
  private Process etcd;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    etcd =
        new ProcessBuilder(
                System.getProperty("etcd", "etcd"),
                "--data-dir=" + directory,
                "--bcrypt-cost=4",
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=http://127.0.0.1:0")
            .redirectErrorStream(true)
            .redirectOutput(Path.of("target", "etcd.log").toFile())
            .start();
    MemberContract.enableUsers(anonymous());
  }

  @AfterAll
  void stop() throws InterruptedException {
    etcd.destroyForcibly().waitFor();
  }

  @Test
  void busyThreadsDelayNeitherRenewalsNorNoticesNorOtherListeners() throws Exception {
    SmallJvm.run("busy", url);
  }

  @Test
  void backlogMayBeLargerThanTheHeap() throws Exception {
    SmallJvm.run("backlog", url);
  }

  @Test
  void listingMayBeLargerThanTheHeap() throws Exception {
    SmallJvm.run("listing", url);
  }

  @Override
  public ClientBuilder anonymous() {
    return CairnClient.builder().endpoints(url).timeout(Duration.ofMinutes(1));
  }
}
