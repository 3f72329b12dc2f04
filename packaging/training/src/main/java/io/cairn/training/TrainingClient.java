// SPDX-License-Identifier: Apache-2.0
package io.cairn.training;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/**
 * The client of the training run. Each line of its input names a step and the client URLs of
 * members. The client writes one byte after each step, and exits at the end of its input.
 */
final class TrainingClient {
  static final int DONE = '.';

  /** The steps that the client can run. */
  enum Step {
    /** Writes the certificate and key files for {@link TrainingTls}. */
    CERTIFICATES,
    /** Sends requests to the members of a cluster. */
    CLUSTER,
    /** Sends requests to a single, initially empty member, and leaves many keys there. */
    WRITES,
    /** Reads the keys stored by {@link #WRITES}, after the member has restarted. */
    READS,
    /** Sends requests over HTTP/1.1. */
    HTTP
  }

  private TrainingClient() {}

  public static void main(String[] arguments) throws Exception {
    try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        OutputStream output = new FileOutputStream(FileDescriptor.out)) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.split(" ", -1);
        run(Step.valueOf(words[0]), Stream.of(words).skip(1).map(URI::create).toList());
        output.write(DONE);
      }
    }
  }

  private static void run(Step step, List<URI> urls) throws Exception {
    switch (step) {
      case CERTIFICATES -> TrainingTls.write();
      case CLUSTER -> ClusterLoad.run(urls);
      case WRITES -> {
        try (Connections member = new Connections(urls.getFirst())) {
          MemberLoad.write(member);
        }
      }
      case READS -> {
        try (Connections member = new Connections(urls.getFirst())) {
          MemberLoad.read(member);
        }
      }
      case HTTP -> HttpLoad.run(urls.getFirst().getPort());
    }
  }
}
