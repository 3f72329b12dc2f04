// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.decorator;

import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.conformancetests.forwarding.ForwardingView;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A backend that records the calls to its one engine, and can make them fail. The engine stays open
 * until {@link #dispose}, so its data survives even if the real backend is not durable.
 */
final class ObservedBackend implements StorageBackend, ForwardingEngine {
  final List<String> calls = new CopyOnWriteArrayList<>();

  private final StorageBackend backend;
  private final Path directory;
  private @Nullable StorageEngine engine;
  private String failingCall = "";
  private @Nullable StorageException failure;

  ObservedBackend(StorageBackend backend, Path directory) {
    this.backend = backend;
    this.directory = directory;
  }

  void fail(String call, StorageException exception) {
    failingCall = call;
    failure = exception;
  }

  void dispose() {
    if (engine != null) {
      engine.close();
    }
  }

  @Override
  public PluginDescriptor descriptor() {
    return backend.descriptor();
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    if (engine == null) {
      engine =
          backend.open(
              new StorageOptions(
                  directory,
                  options.tables(),
                  options.memoryBytesMax(),
                  options.nativeDirectory()));
    }
    observe("open");
    return this;
  }

  @Override
  public StorageEngine delegate() {
    return Objects.requireNonNull(engine);
  }

  @Override
  public StorageView view() {
    observe("view");
    StorageView view = delegate().view();
    return new ForwardingView() {
      @Override
      public StorageView delegate() {
        observe("read");
        return view;
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }

  @Override
  public void commit(List<Mutation> batch) {
    observe("commit");
    delegate().commit(batch);
  }

  @Override
  public void barrier() {
    observe("barrier");
  }

  @Override
  public void reclaim() {
    observe("reclaim");
  }

  @Override
  public void stopReclaiming() {
    observe("stopReclaiming");
  }

  @Override
  public void close() {
    observe("close");
  }

  private void observe(String call) {
    calls.add(call);
    if (failure != null && call.equals(failingCall)) {
      throw failure;
    }
  }
}
