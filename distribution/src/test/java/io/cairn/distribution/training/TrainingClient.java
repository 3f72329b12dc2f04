// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.training;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The client of the training run. Each line of its input names a step and the ports of servers on
 * this machine; it answers each with one byte. It ends with its input.
 */
final class TrainingClient {
  static final int DONE = '.';

  /** What the client does. */
  enum Step {
    /** Writes the files of {@link TrainingTls}. */
    CERTIFICATES,
    /** Loads the members of a cluster. */
    CLUSTER,
    /** Loads a single member without data, and leaves many keys there. */
    WRITES,
    /** Reads those keys from a member that was restarted. */
    READS
  }

  private TrainingClient() {}

  /** Takes the folder for its files as the only argument. */
  public static void main(String[] arguments) throws Exception {
    TrainingTls tls = new TrainingTls(Path.of(arguments[0]));
    try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        OutputStream output = new FileOutputStream(FileDescriptor.out)) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.split(" ", -1);
        take(Step.valueOf(words[0]), Stream.of(words).skip(1).map(Integer::valueOf).toList(), tls);
        output.write(DONE);
      }
    }
  }

  private static void take(Step step, List<Integer> ports, TrainingTls tls) throws Exception {
    switch (step) {
      case CERTIFICATES -> tls.write();
      case CLUSTER -> ClusterLoad.run(ports, tls);
      case WRITES, READS -> {
        int port = ports.getFirst();
        try (Connections member =
            new Connections(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext())) {
          if (step == Step.WRITES) {
            MemberLoad.write(member);
          } else {
            MemberLoad.read(member);
          }
        }
        HttpTrainingRun.run(port);
      }
    }
  }
}
