// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** What keeps the classes of a published jar out of the start-up cache, and its removal. */
enum CacheObstacle {
  /** Java caches no class of a signed jar, and verifies the signature at each start. */
  SIGNATURE("The signature was removed from the jar.") {
    @Override
    Optional<byte[]> removeFrom(String name, byte[] content) throws IOException {
      if (!name.equals(JarFile.MANIFEST_NAME)) {
        return name.matches("META-INF/[^/]+\\.(SF|DSA|RSA|EC)")
            ? Optional.empty()
            : Optional.of(content);
      }
      Manifest manifest = new Manifest(new ByteArrayInputStream(content));
      manifest.getEntries().clear(); // These sections hold the digests.
      ByteArrayOutputStream main = new ByteArrayOutputStream();
      manifest.write(main);
      return Optional.of(main.toByteArray());
    }
  },

  /**
   * Java caches no subtype of a class in Java 5's format, and each of Dagger's factories is one.
   * These types have no code, so only the number of the format differs.
   */
  OLD_FORMAT("The class files are marked with the format of Java 8, in place of Java 5.") {
    @Override
    Optional<byte[]> removeFrom(String name, byte[] content) {
      if (name.endsWith(".class")) {
        content[MAJOR_VERSION_AT] = JAVA_8;
      }
      return Optional.of(content);
    }
  };

  private static final int MAJOR_VERSION_AT = 7;
  private static final byte JAVA_8 = 52;

  private final String note;

  CacheObstacle(String note) {
    this.note = note;
  }

  static Optional<CacheObstacle> in(Library library) {
    return switch (library.key()) {
      case "org.bouncycastle:bcpkix-jdk18on",
          "org.bouncycastle:bcprov-jdk18on",
          "org.bouncycastle:bcutil-jdk18on" ->
          Optional.of(SIGNATURE);
      case "javax.inject:javax.inject" -> Optional.of(OLD_FORMAT);
      default -> Optional.empty();
    };
  }

  /** Says how the shipped jar differs from the published one. */
  String note() {
    return note;
  }

  /** Returns the content that an entry is shipped with, or nothing if the entry is dropped. */
  abstract Optional<byte[]> removeFrom(String name, byte[] content) throws IOException;
}
