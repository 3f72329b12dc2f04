// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import io.cairn.apigrpc.HttpFrontend;

/** Serves HTTP alongside gRPC; to be listed together with the module of the gRPC transport. */
@Module
public interface HttpApiModule {
  /** The gRPC transport passes it the requests that are not gRPC. */
  @Binds
  HttpFrontend bind(HttpApi api);

  /** A distribution may provide its own settings. */
  @BindsOptionalOf
  HttpSettings settings();
}
