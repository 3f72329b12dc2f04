// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.runner;

import io.cairn.conformancetests.StorageKit;
import io.cairn.conformancetests.archive.ArchiveKit;
import io.cairn.conformancetests.auth.AccessKit;
import io.cairn.conformancetests.consensus.ConsensusKit;
import io.cairn.conformancetests.decorator.DecoratorKit;
import io.cairn.conformancetests.interceptor.InterceptorKit;
import io.cairn.conformancetests.login.LoginKit;
import io.cairn.conformancetests.protocol.ProtocolKit;
import io.cairn.conformancetests.report.KitCommand;
import io.cairn.conformancetests.route.RouteKit;
import io.cairn.conformancetests.tls.TlsKit;
import io.cairn.conformancetests.transport.TransportKit;
import java.util.List;

/** The command-line entry point of the kits. */
public final class Main {
  /** Every kit that can be run from a command line. */
  private static final List<KitCommand> COMMANDS =
      List.of(
          new StorageKit(),
          new ConsensusKit(),
          new TransportKit(),
          new TlsKit(),
          new AccessKit(),
          new ArchiveKit(),
          new LoginKit(),
          new InterceptorKit(),
          new DecoratorKit(),
          new RouteKit(),
          new ProtocolKit());

  private Main() {}

  /**
   * Runs a kit. The exit code is 0 if the implementation conforms, 1 if it does not, and 2 if the
   * tests could not be run.
   */
  public static void main(String[] arguments) {
    int code = new Runner(COMMANDS, System.out, System.err).run(List.of(arguments));
    // The verdict stays the last line, although plugins notice that the exit removes their files.
    System.err.close();
    System.exit(code);
  }
}
