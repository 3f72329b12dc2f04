// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.archive.format.Segment;
import io.cairn.archive.replay.ArchiveException;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A reader names a damaged object and the last revision that can be restored. */
final class DamagedArchiveTest {
  /** A way to damage an object, and the reader's error message with and without encryption. */
  record Damage(String name, UnaryOperator<byte[]> change, String message) {
    @Override
    public String toString() {
      return name;
    }
  }

  static final List<Damage> DAMAGES =
      List.of(
          new Damage("emptied", _ -> new byte[0], "is truncated to 0 bytes"),
          new Damage("cut", object -> Arrays.copyOf(object, object.length - 1), "is truncated"),
          new Damage(
              "extended", object -> Arrays.copyOf(object, object.length + 1), "has been altered"),
          new Damage("altered", object -> flipped(object, object.length - 20), "has been altered"),
          new Damage("newer", object -> flipped(object, 8), "has format version 6"),
          new Damage("misplaced", object -> flipped(object, 40), "does not belong here"),
          new Damage(
              "replaced",
              _ -> "<html>Sign in</html>".getBytes(StandardCharsets.UTF_8),
              "is not an object of a Cairn archive"));

  @AutoClose private final ArchivingMember member = new ArchivingMember(1);

  private static byte[] flipped(byte[] object, int at) {
    object[at] ^= 4;
    return object;
  }

  private static ArchiveKeys key(String digit) {
    return ArchiveKeys.parse(digit.repeat(64).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Writes one delta for each of five revisions, and returns the name of the delta that ends at
   * revision 4.
   */
  private String archive() throws IOException {
    member.start();
    for (int i = 0; i < 5; i++) {
      member.put("key", "a value that is longer than a tag " + i);
      member.settle();
    }
    return member
        .timeline()
        .path(
            member.segments().stream()
                .filter(segment -> segment.to().revision() == 4)
                .findFirst()
                .orElseThrow()
                .name());
  }

  private void assertNewestFails(String... messages) throws IOException {
    ArchiveReader reader = member.reader();
    assertThatThrownBy(() -> reader.open(reader.newest()))
        .isInstanceOf(ArchiveException.class)
        .hasMessageContainingAll(messages);
  }

  @ParameterizedTest
  @FieldSource("DAMAGES")
  void damagedDeltaIsNamed(Damage damage) throws IOException {
    String name = archive();

    member
        .store
        .objects()
        .computeIfPresent(
            name, (_, object) -> Bytes.of(damage.change().apply(object.toByteArray())));

    assertNewestFails("object '" + name + "' " + damage.message(), "that can be restored is 3");
    member.assertRestores(member.reader(), 2);
  }

  @ParameterizedTest
  @FieldSource("DAMAGES")
  void damagedEncryptedDeltaIsNamed(Damage damage) throws IOException {
    member.keys = key("1");

    damagedDeltaIsNamed(damage);
  }

  @Test
  void missingDeltaIsNamed() throws IOException {
    String name = archive();

    member.store.objects().remove(name);

    assertNewestFails("object '" + name + "' is missing", "that can be restored is 3");
    ArchiveReader reader = member.reader();
    assertThat(reader.checkAllObjects(reader.catalog()))
        .singleElement()
        .asString()
        .startsWith("object '" + name + "' is missing");
  }

  @Test
  void deltaOfAnotherTimelineIsNamed() throws IOException {
    var _ = archive();
    try (ArchivingMember other = new ArchivingMember(2).start()) {
      other.work(60);
      other.settle();
      String name = other.segments().getLast().name();

      member
          .store
          .objects()
          .put(
              member.timeline().path(name),
              Objects.requireNonNull(other.store.objects().get(other.timeline().path(name))));

      assertNewestFails(name + "' does not belong here", "that can be restored is 6");
    }
  }

  @Test
  void missingPartOfTheOnlyBaseIsNamed() throws IOException {
    var _ = archive();
    String part = member.store.objects().ceilingKey(member.timeline().path(Segment.PARTS));

    member.store.objects().remove(part);

    assertNewestFails("object '" + part + "' is missing", "no earlier revision can be restored");
  }

  @Test
  void damagedBaseIsBypassedAndReported() throws IOException {
    member.retentionMillis = 240_000;
    var _ = archive();
    member.store.inject((step, _) -> {
      if (step.equals("delete")) {
        throw new IOException("the object is locked");
      }
    });
    member.time.passMillis(301_000);
    String newest = member.store.objects().lowerKey(member.timeline().path("bases0"));

    member.store.objects().put(newest, Bytes.utf8("x"));
    ArchiveReader reader = member.reader();

    member.assertRestores(reader, 6);
    assertThat(reader.damage()).singleElement().asString().contains(newest);
  }

  @Test
  void wrongOrMissingKeyIsNamed() throws IOException {
    member.keys = key("1");
    var _ = archive();

    member.keys = key("2");
    assertNewestFails("is encrypted with key " + key("1") + ", which is not in the key file");
    member.keys = ArchiveKeys.NONE;
    assertNewestFails("no --archive-key-file was given");
  }

  @Test
  void readerWithAKeyRefusesUnencryptedObjects() throws IOException {
    var _ = archive();

    member.keys = key("1");
    assertNewestFails("is not encrypted");
    member.keys = key("1").withUnencrypted();
    member.assertRestores(member.reader(), 6);
  }

  @Test
  void unreachableStoreIsNotTakenForDamage() throws IOException {
    var _ = archive();
    ArchiveReader reader = member.reader();

    member.store.inject((_, _) -> {
      throw new IOException("connection refused");
    });

    assertThatThrownBy(() -> reader.open(reader.newest())).hasMessage("connection refused");
  }
}
