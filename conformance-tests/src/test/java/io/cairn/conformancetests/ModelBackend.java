// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The simplest durable backend, optionally with one fault. */
public final class ModelBackend implements StorageBackend {
  private static final AtomicInteger DESCRIBED = new AtomicInteger();

  private final @Nullable Flaw flaw;

  /** A backend that keeps every rule. */
  public ModelBackend() {
    this(null);
  }

  ModelBackend(@Nullable Flaw flaw) {
    this.flaw = flaw;
  }

  @Override
  public PluginDescriptor descriptor() {
    String summary = "a sorted map and a file";
    return new PluginDescriptor(
        flaw == Flaw.P4_HAS_CAPITALS ? "Model" : "model",
        PluginDescriptor.Kind.STORAGE,
        flaw == Flaw.P2_MADE_FOR_ANOTHER_VERSION ? 17 : PluginDescriptor.SPI_VERSION,
        flaw == Flaw.P1_THE_DESCRIPTOR_CHANGES ? summary + DESCRIBED.incrementAndGet() : summary,
        capabilities());
  }

  private List<String> capabilities() {
    if (flaw == Flaw.S13_KEEPS_DATA_UNDECLARED) {
      return List.of();
    }
    if (flaw == Flaw.S6_ONLY_OPEN_VERIFIES
        || flaw == Flaw.S6_A_REWRITE_COPIES_WITHOUT_VERIFYING
        || flaw == Flaw.S6_A_DAMAGED_LENGTH_ENDS_THE_FILE) {
      return List.of(DURABLE, CHECKSUMS);
    }
    return flaw == Flaw.P3_CLAIMS_WHAT_NOBODY_KNOWS ? List.of(DURABLE, "magic") : List.of(DURABLE);
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    if (flaw == null) {
      return new ModelEngine(options, null);
    }
    if (flaw == Flaw.P9_A_METRIC_HAS_A_HYPHEN) {
      return new Measured(new ModelEngine(options, null));
    }
    try {
      return new WrongEngine(new ModelEngine(options, flaw), options, flaw);
    } catch (StorageException.InUse e) {
      throw flaw == Flaw.S9_IN_USE_IS_DAMAGE
          ? new StorageException.Damaged("'" + options.directory() + "' has a lock", e)
          : e;
    } catch (StorageException.Damaged e) {
      throw switch (flaw) {
        // Names the table that another rule's test expects.
        case S8_DAMAGE_NAMES_NO_PLACE -> new StorageException.Damaged("'other' was not written", e);
        case S8_DAMAGE_IS_A_FAILED_MEDIUM -> failedUnlessATable(e);
        default -> e;
      };
    }
  }

  private record Measured(StorageEngine delegate) implements ForwardingEngine, MetricSource {
    @Override
    public void collect(MetricSink sink) {
      sink.gauge("my-model_files", "").add(1);
    }
  }

  /** Another rule covers tables that are missing in the options. */
  private static StorageException failedUnlessATable(StorageException.Damaged damaged) {
    return String.valueOf(damaged.getMessage()).contains("table")
        ? damaged
        : new StorageException.Failed(String.valueOf(damaged.getMessage()), damaged);
  }
}
