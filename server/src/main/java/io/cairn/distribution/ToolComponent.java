// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Component;
import io.cairn.spi.storage.StorageBackend;
import jakarta.inject.Provider;
import java.util.Map;

/** The modules of the tools in this distribution. */
@Component(modules = StorageModule.class)
interface ToolComponent {
  /** Providers of the storage backends, by name. This call creates no backend. */
  Map<String, Provider<StorageBackend>> backends();
}
