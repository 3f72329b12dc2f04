// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.load.Workload.Operation;
import io.cairn.benchmarks.program.Program;
import io.cairn.benchmarks.program.UsageException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OptionsTest {
  @Test
  void valueFollowsItsOptionOrAnEqualsSign() throws UsageException {
    Load load = new Load();

    var _ = Program.of(load).parseArgs("--operation", "get", "--keys=7", "--endpoints=a:1, b:2,");

    Workload workload = load.workload();
    assertThat(workload.operation()).isEqualTo(Operation.GET);
    assertThat(workload.keys()).isEqualTo(7);
    assertThat(workload.inFlight()).isEqualTo(64);
    assertThat(load.endpoints).containsExactly("a:1", "b:2");
  }

  @Test
  void flagsForAServerMayLookLikeOptions() {
    ComparisonCommand command = new ComparisonCommand(List.of());

    var _ =
        Program.of(command).parseArgs("--cairn-args", "--backend lmdb", "--etcd-args", "--help");

    assertThat(command.cairnFlags).isEqualTo("--backend lmdb");
    assertThat(command.etcdFlags).isEqualTo("--help");
  }

  /** Each of these is refused before the program connects to anything. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "--unknown       | Unknown option: '--unknown'",
        "--keys=11x      | '11x' is not an int",
        "--keys=0        | option '--keys' must be from 1 to",
        "--seconds=NaN   | option '--seconds' must be at least 0.1",
        "--operation=pat | unknown operation 'pat'"
      })
  void invalidOptionIsNamed(String argument, String message) {
    StringWriter err = new StringWriter();

    int status = Program.of(new Load()).setErr(new PrintWriter(err)).execute(argument);

    assertThat(status).isEqualTo(2);
    assertThat(err.toString()).contains(message);
  }
}
