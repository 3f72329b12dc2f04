// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.harness.ChildProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The API through a real proxy with its default limits. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ProxySuite extends RemoteSuite {
  private final String url = freeUrl();
  private EmbeddedServer member;
  private ChildProcess proxy;

  /** Returns the command of a proxy that listens at {@code front}, in one process. */
  abstract List<String> command(Path directory, String front, String back) throws IOException;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException, StartException {
    member = Members.start(directory.resolve("member"));
    proxy =
        ChildProcess.start(
            command(directory, URI.create(url).getAuthority(), member.clientUrl().getAuthority()),
            Path.of("target", getClass().getSimpleName() + ".log"));
    if (this instanceof MemberContract) {
      MemberContract.enableUsers(anonymous());
    }
  }

  @AfterAll
  void stop() {
    proxy.close();
    member.close();
  }

  @Override
  public ClientBuilder anonymous() {
    return CairnClient.builder().endpoints(url).timeout(Duration.ofMinutes(1));
  }

  /** Debian puts daemons into a directory that only root has on its path. */
  static String daemon(String name) {
    Path installed = Path.of("/usr/sbin", name);
    return Files.isExecutable(installed) ? installed.toString() : name;
  }
}
