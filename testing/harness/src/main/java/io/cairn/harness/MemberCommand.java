// SPDX-License-Identifier: Apache-2.0
package io.cairn.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line of a member of Cairn or etcd. */
public record MemberCommand(String program, String name, Path dataDir, Urls client, Urls peer) {
  /** Where a member listens, and where others reach it. */
  public record Urls(String listening, String advertised) {
    /** Others reach the member directly. */
    public Urls(String url) {
      this(url, url);
    }

    /** Returns the URLs of a port on loopback, without TLS. */
    public static Urls of(int port) {
      return new Urls("http://127.0.0.1:" + port);
    }
  }

  /** Returns the command of a sole member. */
  public List<String> alone(String... flags) {
    return in(name + "=" + peer.advertised(), List.of(flags));
  }

  /** Returns the command of a member of {@code initialCluster}. */
  public List<String> in(String initialCluster, List<String> flags) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(program, "--name", name, "--data-dir", dataDir.toString()));
    command.addAll(List.of("--listen-client-urls", client.listening()));
    command.addAll(List.of("--advertise-client-urls", client.advertised()));
    command.addAll(List.of("--listen-peer-urls", peer.listening()));
    command.addAll(List.of("--initial-advertise-peer-urls", peer.advertised()));
    command.addAll(List.of("--initial-cluster", initialCluster));
    command.addAll(flags);
    return command;
  }
}
