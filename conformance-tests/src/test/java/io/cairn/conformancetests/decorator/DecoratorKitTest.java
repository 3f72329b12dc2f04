// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.decorator;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.ModelBackend;
import io.cairn.conformancetests.WrongPlugins;
import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.decorator.ValueCodec;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The kit passes a correct decorator, and reports the rule that a faulty one breaks. */
final class DecoratorKitTest extends WrongPlugins {
  @Override
  protected Catalogue catalogue() {
    return DecoratorRules.CATALOGUE;
  }

  @Test
  void correctDecoratorPasses() {
    assertThat(broken((backend, options) -> ValueCodec.wrap(backend.open(options), new Masking(1))))
        .isEmpty();
  }

  @Test
  void keyThatExistsOnlyInMemoryBreaksD2() {
    AtomicInteger masks = new AtomicInteger();

    assertThat(
            broken((backend, options) ->
                ValueCodec.wrap(backend.open(options), new Masking(masks.incrementAndGet()))))
        .contains("D2")
        .isSubsetOf("D1", "D2");
  }

  @Test
  void splittingOnlyLargeBatchesBreaksD3() {
    assertThat(broken((backend, options) -> new Splitting(backend.open(options), 100_000)))
        .contains("D3");
  }

  @Test
  void splittingABatchBreaksD3() {
    assertThat(broken((backend, options) -> new Splitting(backend.open(options), 1)))
        .contains("D3")
        .isSubsetOf("D1", "D3");
  }

  @Test
  void reportingEveryFailureAsDamageBreaksD4() {
    assertThat(
            broken((backend, options) -> {
              try {
                return backend.open(options);
              } catch (StorageException e) {
                throw new StorageException.Damaged("cannot open", e);
              }
            }))
        .contains("D4")
        .isSubsetOf("D1", "D4");
  }

  @Test
  void repeatingAFailedBarrierBreaksD4() {
    assertThat(broken((backend, options) -> new Retrying(backend.open(options))))
        .containsExactly("D4");
  }

  @BeforeAll
  static void doNotShrink() {
    System.setProperty("cairn.shrink.seconds", "0");
  }

  @AfterAll
  static void shrinkAsUsual() {
    System.clearProperty("cairn.shrink.seconds");
  }

  @Test
  void droppingDeletionsBreaksD1() {
    assertThat(broken((backend, options) -> new Keeping(backend.open(options)))).contains("D1");
  }

  @Test
  void wrongKeyThatNoCheckShowsBreaksD4() {
    assertThat(broken(masking(1), Optional.of(masking(2)))).isEmpty();
    assertThat(broken(masking(1), Optional.of(masking(1)))).containsExactly("D4");
  }

  private static Unnamed masking(int mask) {
    return (backend, options) -> ValueCodec.wrap(backend.open(options), new Masking(mask));
  }

  private static List<String> broken(Unnamed decorator) {
    return broken(decorator, Optional.empty());
  }

  private static List<String> broken(Unnamed decorator, Optional<StorageDecorator> wrong) {
    var fixture =
        new DecoratorFixture() {
          @Override
          public Subject open() {
            return new Subject(decorator, new ModelBackend());
          }

          @Override
          public Optional<StorageDecorator> withWrongOption() {
            return wrong;
          }
        };
    return new DecoratorKit()
        .examine("test", fixture).resultsWith(Outcome.FAILED).stream()
            .map(result -> result.rule().id())
            .toList();
  }

  private interface Unnamed extends StorageDecorator {
    @Override
    default PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          "test", PluginDescriptor.Kind.DECORATOR, PluginDescriptor.SPI_VERSION, "a test");
    }
  }

  private record Splitting(StorageEngine delegate, int rowsMax) implements ForwardingEngine {
    @Override
    public void commit(List<Mutation> batch) {
      delegate.commit(batch.subList(0, Math.min(rowsMax, batch.size())));
      if (batch.size() > rowsMax) {
        delegate.commit(batch.subList(rowsMax, batch.size()));
      }
    }

    @Override
    public void stopReclaiming() {
      delegate.stopReclaiming();
    }
  }

  private record Keeping(StorageEngine delegate) implements ForwardingEngine {
    @Override
    public void commit(List<Mutation> batch) {
      delegate.commit(batch.stream().filter(Mutation.Put.class::isInstance).toList());
    }
  }

  private record Masking(int mask) implements ValueCodec {
    @Override
    public Bytes encode(Table table, Bytes key, Bytes value) {
      byte[] masked = value.toByteArray();
      for (int i = 0; i < masked.length; i++) {
        masked[i] ^= (byte) mask;
      }
      return Bytes.of(masked);
    }

    @Override
    public Bytes decode(Table table, Bytes key, Bytes stored) {
      return encode(table, key, stored);
    }
  }

  private record Retrying(StorageEngine delegate) implements ForwardingEngine {
    @Override
    public void barrier() {
      try {
        delegate.barrier();
      } catch (StorageException _) {
        delegate.barrier();
      }
    }
  }
}
