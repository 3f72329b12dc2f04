// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.Terminal;
import io.cairn.endtoend.Eventually;
import io.cairn.operations.ClusterFounding;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/** A run of {@code cairnutl} on a thread of this JVM. */
final class Tool implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final FutureTask<Integer> exitCode;
  private final Thread thread;

  Tool(List<String> arguments) {
    var stream = new PrintStream(output, true, UTF_8);
    var cairnutl =
        new Cairnutl((_, _) -> new MemoryBackend(), noFounding(), new Terminal(stream, stream));
    exitCode = new FutureTask<>(() -> cairnutl.run(arguments));
    thread = Thread.ofPlatform().daemon().start(exitCode);
  }

  String output() {
    return output.toString(UTF_8);
  }

  Tool await(String text) throws Exception {
    awaitExitOr(() -> output().contains(text));
    assertThat(output()).contains(text);
    return this;
  }

  /** Waits until {@code target} has reached {@code revision}. */
  Tool replays(Store target, long revision) throws Exception {
    awaitExitOr(() -> target.revision() == revision);
    assertThat(target.revision()).as("%s", output()).isEqualTo(revision);
    return this;
  }

  String succeeds() throws Exception {
    return exits(0);
  }

  /** Returns the error message. */
  String fails() throws Exception {
    String all = exits(1);
    return all.substring(all.indexOf("Error: "));
  }

  @Override
  public void close() {
    thread.interrupt();
    Eventually.end(List.of(thread), TIMEOUT);
  }

  private String exits(int expected) throws Exception {
    awaitExitOr(() -> false);
    assertThat(exitCode.get()).as("%s", output()).isEqualTo(expected);
    return output();
  }

  private void awaitExitOr(Supplier<Boolean> condition) throws Exception {
    try {
      Eventually.holds("progress of the tool", TIMEOUT, () -> exitCode.isDone() || condition.get());
    } catch (AssertionError e) {
      throw new AssertionError(output(), e);
    }
  }

  private static ClusterFounding noFounding() {
    return (ClusterFounding)
        Proxy.newProxyInstance(
            Tool.class.getClassLoader(),
            new Class<?>[] {ClusterFounding.class},
            (_, _, _) -> {
              throw new AssertionError("a migration founds no cluster");
            });
  }
}
