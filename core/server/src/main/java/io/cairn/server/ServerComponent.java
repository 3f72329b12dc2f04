// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import dagger.BindsInstance;
import dagger.Component;
import io.cairn.server.config.ServerConfig;
import io.cairn.spi.environment.EventLog;
import jakarta.inject.Singleton;

/** The Dagger component that assembles one member from its configured plugins. */
@Singleton
@Component(modules = ServerModule.class)
interface ServerComponent {
  /** Returns the server without starting it. */
  Server server();

  /** Creates the component for a configuration. */
  @Component.Factory
  interface Factory {
    /** Creates the component, which logs to {@code log}. */
    ServerComponent create(@BindsInstance ServerConfig config, @BindsInstance EventLog log);
  }
}
