// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Cairnutl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the plain manifest, which is generated from the chart. */
final class KubernetesManifestIT {
  private static final Path MANIFEST = Path.of("../../docs/kubernetes/cairn.yaml");

  @TempDir Path directory;

  @Test
  void manifestIsGeneratedFromTheChart() throws Exception {
    String text = Files.readString(MANIFEST);
    String rendered =
        new Helm(directory).run("template", "cairn", Helm.CHART, Helm.values("plain"));
    String expected =
        text.substring(0, text.indexOf("---\n"))
            + rendered.replaceAll("(?m)^(# Source: .*)?\n", "");
    if (Boolean.getBoolean("docs.update")) {
      Files.writeString(MANIFEST, expected);
    }

    assertThat(MANIFEST)
        .as(
            "to regenerate it: ./build test testing/end-to-end KubernetesManifestIT"
                + " -Ddocs.update=true")
        .hasContent(expected);
  }

  @Test
  @Tag("soak")
  void podsFormAClusterThatSurvivesALostVolumeAndScalesUp() throws Exception {
    String text = Files.readString(MANIFEST);
    try (Pods pods = new Pods(directory, "cairn", Node.objects(text))) {
      // The manifest's header tells the reader to create this certificate.
      String certificate =
          Pattern.compile("member=\\S+").matcher(text).results().findFirst().orElseThrow().group();
      Cairnutl.ok("cert", "--dir=" + pods.files("Secret", "cairn-tls"), certificate);
      pods.start(0, 1, 2);

      pods.member(0).kill();
      Path volume = pods.files("claim", "data-cairn-0");
      Path lost = Files.move(volume, directory.resolve("lost"));
      pods.start(0, 3);

      assertThat(identity(volume, "member")).isNotEqualTo(identity(lost, "member"));
      assertThat(identity(lost, "cluster"))
          .isEqualTo(identity(volume, "cluster"))
          .isEqualTo(identity(pods.files("claim", "data-cairn-3"), "cluster"));
    }
  }

  /** A line of the identity that is stored in a volume. */
  private static String identity(Path volume, String name) throws IOException {
    return Files.readAllLines(volume.resolve("data/member/FORMAT")).stream()
        .filter(line -> line.startsWith(name + " "))
        .findFirst()
        .orElseThrow();
  }
}
