// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.decorator;

import com.google.common.reflect.AbstractInvocationHandler;
import com.google.common.reflect.Reflection;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/**
 * A backend that records every call to its one engine, its views and their cursors, and can make
 * any of them fail. The engine stays open until {@link #dispose}, so its data survives even if the
 * real backend is not durable.
 */
final class ObservedBackend implements StorageBackend {
  private static final List<String> NOT_FORWARDED =
      List.of("barrier", "reclaim", "stopReclaiming", "close");

  /** The names of methods. Those of views and cursors begin with the name of their interface. */
  final List<String> calls = Collections.synchronizedList(new ArrayList<>());

  private final StorageBackend backend;
  private final Path directory;
  private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
  private @Nullable StorageEngine engine;
  private String failingCall = "";
  private @Nullable StorageException failure;

  ObservedBackend(StorageBackend backend, Path directory) {
    this.backend = backend;
    this.directory = directory;
  }

  /** Makes the next such call fail. Later ones succeed, which exposes a decorator that retries. */
  void fail(String call, StorageException exception) {
    failingCall = call;
    failure = exception;
  }

  void dispose() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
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
    return observed(StorageEngine.class, "", engine);
  }

  private <T extends AutoCloseable> T observed(Class<T> type, String prefix, T real) {
    if (!opened.contains(real)) {
      opened.push(real);
    }
    return Reflection.newProxy(
        type,
        new AbstractInvocationHandler() {
          @Override
          protected @Nullable Object handleInvocation(
              Object self, Method method, @Nullable Object[] arguments) throws Throwable {
            String call = prefix + method.getName();
            observe(call);
            try {
              Object result = NOT_FORWARDED.contains(call) ? null : method.invoke(real, arguments);
              return switch (result) {
                case StorageView view -> observed(StorageView.class, "StorageView.", view);
                case Cursor cursor -> observed(Cursor.class, "Cursor.", cursor);
                case null, default -> result;
              };
            } catch (InvocationTargetException e) {
              throw e.getTargetException();
            }
          }
        });
  }

  private void observe(String call) {
    calls.add(call);
    if (failure != null && call.equals(failingCall)) {
      failingCall = "";
      throw failure;
    }
  }
}
