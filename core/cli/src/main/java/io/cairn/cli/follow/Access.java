// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.StoreService;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** How a run reaches one of the two clusters. */
@ThreadSafe
public interface Access {
  /** An open client, and the action that closes it. */
  record Client(StoreService store, Runnable close) {}

  /** The URLs that the operator has given. */
  List<String> urls();

  /**
   * Connects to any of {@code urls}. The client fails over among them, and never repeats a write
   * that may have been executed.
   *
   * @throws StoreException if a later attempt may succeed
   */
  Client connect(List<String> urls, Duration connectTimeout, Duration requestTimeout)
      throws ToolException, InterruptedException;

  /** Whether each address of {@code url} has reported that no process listens there. */
  boolean refusesConnections(String url);

  /** Returns the body of an HTTP resource, which is empty if the resource does not exist. */
  String get(String url, String path) throws IOException;

  /** Returns a shell command that runs etcdctl on the cluster. */
  String etcdctl(String command);
}
