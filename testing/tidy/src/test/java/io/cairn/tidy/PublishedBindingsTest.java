// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Lazy;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.interceptorratelimit.RateLimitModule;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Dagger components that compiled against the last release compile with this build. {@code
 * -Dtidy.release=true} makes this build's bindings the baseline.
 */
final class PublishedBindingsTest {
  private static final String RELEASED = "testing/tidy/src/test/resources/released-bindings.txt";

  @Test
  void releasedBindingsAreStillThereAndNeedNothingMore() throws IOException {
    Path file = SourceTree.ofThisBuild().root().resolve(RELEASED);
    List<String> released = Files.readAllLines(file);
    Set<String> offered = PublishedApi.bindingsOfThisBuild();

    assertThat(released).isNotEmpty().isSorted();
    assertThat(Bindings.incompatibilities(Set.copyOf(released), offered))
        .as(
            "Released Dagger components would not compile. Leave these bindings as they were, and"
                + " add a new part as a plugin (decision 045). Do not edit %s",
            RELEASED)
        .isEmpty();
    if (Boolean.getBoolean("tidy.release")) {
      Files.write(file, offered);
    }
  }

  @Test
  void plantedChangesAreReportedIfTheyBreakComponents() {
    assertThat(Bindings.incompatibilities(bindings(Released.class), bindings(Offered.class)))
        .containsExactly(
            "added: Added declares Optional<Short>",
            "added: Added provides CharSequence",
            "added: GainsInject is injectable",
            "added: NeedsMore is injectable needs @jakarta.inject.Named(\"other\") String",
            "added: NeedsMore is injectable needs Optional<Long>",
            "added: NeedsMoreInside is injectable needs Long",
            "added: Parts adds to Set<Object> needs @Singleton",
            "added: Parts declares Optional<Short>",
            "added: Parts provides Cloneable",
            "added: Parts provides Number needs Long",
            "removed: LosesInject is injectable",
            "removed: Parts declares Optional<Byte>",
            "removed: Parts provides Appendable");
  }

  @Test
  void newModuleMayAddAPlugin() {
    Set<String> offered = Bindings.of(RateLimitModule.class, List.of());

    assertThat(offered).hasSize(2);
    assertThat(Bindings.incompatibilities(Set.of(), offered)).isEmpty();
  }

  private static Set<String> bindings(Class<?> version) {
    return Stream.of(version.getDeclaredClasses())
        .filter(type -> Modifier.isPublic(type.getModifiers()))
        .flatMap(type -> Bindings.of(type, List.of()).stream())
        .map(line -> line.replace(version.getName() + "$", "").replaceAll("java\\.\\w+\\.", ""))
        .collect(Collectors.toSet());
  }

  @SuppressWarnings("UnusedVariable") // Only the signatures matter.
  static final class Released {
    public static final class LosesInject {
      @Inject
      public LosesInject() {}
    }

    public static final class NeedsLess {
      @Inject
      public NeedsLess(String kept, Long dropped) {}
    }

    public static final class NeedsMore {
      @Inject
      public NeedsMore(String kept) {}
    }

    public static final class NeedsMoreInside {
      @Inject
      public NeedsMoreInside(String kept) {}
    }

    @Module
    public interface Parts {
      @Binds
      Appendable removed(StringBuilder text);

      @BindsOptionalOf
      Byte undeclared();

      @Binds
      CharSequence moved(String text);

      @Binds
      Number needsAnother(Integer number);

      @Binds
      @IntoSet
      Object getsScope(String text);
    }
  }

  @SuppressWarnings("UnusedVariable") // Only the signatures matter.
  static final class Offered {
    public record LosesInject() {}

    public static final class GainsInject {
      @Inject
      public GainsInject() {}
    }

    public static final class NeedsLess {
      @Inject
      public NeedsLess(Provider<String> kept) {}
    }

    public static final class NeedsMore {
      @Inject
      public NeedsMore(@Named("other") String kept, Optional<Lazy<Long>> added) {}
    }

    public static final class NeedsMoreInside {
      @Inject
      public NeedsMoreInside(Inside inside) {}
    }

    static final class Inside {
      @Inject
      public Inside(String kept, Long added) {}
    }

    @Module(includes = Added.class)
    public interface Parts {
      @Binds
      Cloneable duplicate(int[] numbers);

      @Binds
      Number needsAnother(Long number);

      @Binds
      @IntoSet
      @Singleton
      Object getsScope(String text);
    }

    @Module
    public interface Added {
      @BindsOptionalOf
      Short declared();

      @Provides
      static CharSequence moved(String text, Optional<Short> declared) {
        return text + declared;
      }
    }
  }
}
