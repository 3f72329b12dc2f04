// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Whoever adds a refusal of a start must compare it with the list of differences from etcd. */
final class RefusedStartsTest {
  /**
   * A class that refuses starts.
   *
   * @param places how many refusals it creates
   * @param rows words from the rows about those that etcd lacks
   */
  record Refuser(String name, long places, List<String> rows) {
    Refuser(String name, long places, String... rows) {
      this(name, places, List.of(rows));
    }
  }

  static final List<Refuser> DIFFERENT =
      List.of(
          new Refuser("ArchiveGuard", 2, "its archive has data"),
          new Refuser("AutoRejoin", 2, "beside a restored one", "`--auto-rejoin` finds no other"),
          new Refuser("Bootstrap", 6, "any other member has lost its directory"),
          new Refuser("Container", 2, "/opt/bitnami/etcd/conf"),
          // DifferencesDocumentTest matches each of these with its row.
          new Refuser("DataDirectory", 11, "the schema has no store"),
          new Refuser("FileVolume", 8, "is etcd's", "holds etcd's files", "holds another log"),
          new Refuser("ForceOption", 2, "that is damaged", "refused at an earlier start"),
          new Refuser("ForcedStart", 1, "a consensus plugin that has no takeover"),
          new Refuser("InitialRestore", 3, "`--initial-restore` fails"),
          new Refuser("MemberRun", 8, "a root password", "a removed member returns"),
          new Refuser("SharedLogReplication", 1, "lacks writes that it has seen"),
          new Refuser("Volume", 1, "a database but no log"),
          new Refuser("VolumeCheck", 2, "outside its volume", "another volume holds a store"));

  private static final List<Refuser> AS_ETCD =
      List.of(new Refuser("RegistryDiscovery", 8), new Refuser("SrvDiscovery", 2));

  @Test
  void everyRefusalHasBeenCompared() {
    JavaClass refusal = Product.mainClasses().get("io.cairn.member.StartRefusal");

    Map<String, Long> places =
        refusal.getCodeUnits().stream()
            .filter(unit -> unit.isConstructor() || unit.getRawReturnType().equals(refusal))
            .flatMap(unit -> unit.getCallsOfSelf().stream())
            .map(call -> call.getOriginOwner())
            .filter(caller -> !caller.equals(refusal))
            .collect(groupingBy(JavaClass::getSimpleName, counting()));

    assertThat(places)
        .as("describe a new refusal in docs/reference/differences.md, and then count it here")
        .containsExactlyInAnyOrderEntriesOf(
            Stream.concat(DIFFERENT.stream(), AS_ETCD.stream())
                .collect(toMap(Refuser::name, Refuser::places)));
  }

  @ParameterizedTest
  @FieldSource("DIFFERENT")
  void refusalsThatEtcdLacksHaveRows(Refuser refuser) {
    String page =
        SourceTree.read(SourceTree.ofThisBuild().root().resolve("docs/reference/differences.md"));

    assertThat(page).contains(refuser.rows());
  }
}
