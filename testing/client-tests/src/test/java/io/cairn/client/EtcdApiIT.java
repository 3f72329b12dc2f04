// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.harness.ChildProcess;
import io.cairn.harness.MemberCommand;
import io.cairn.harness.MemberCommand.Urls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The API against a real etcd. {@code -Detcd=PROGRAM} selects another version. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EtcdApiIT extends RemoteSuite implements MemberContract {
  private final String url = freeUrl();
  private ChildProcess etcd;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    String program = System.getProperty("etcd", "etcd");
    var member =
        new MemberCommand(program, "default", directory, new Urls(url), new Urls(freeUrl()));
    etcd = ChildProcess.start(member.alone("--bcrypt-cost=4"), Path.of("target", "etcd.log"));
    MemberContract.enableUsers(anonymous());
  }

  @AfterAll
  void stop() {
    etcd.close();
  }

  @Test
  @Tag("soak")
  void busyThreadsDelayNeitherRenewalsNorNoticesNorOtherListeners() throws Exception {
    SmallJvm.run("busy", url);
  }

  @Test
  @Tag("soak")
  void backlogMayBeLargerThanTheHeap() throws Exception {
    SmallJvm.run("backlog", url);
  }

  @Test
  @Tag("soak")
  void listingMayBeLargerThanTheHeap() throws Exception {
    SmallJvm.run("listing", url);
  }

  @Override
  public ClientBuilder anonymous() {
    return CairnClient.builder().endpoints(url).timeout(Duration.ofMinutes(1));
  }
}
