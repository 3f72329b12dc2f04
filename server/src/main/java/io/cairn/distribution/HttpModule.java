// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Binds;
import dagger.Module;
import dagger.Provides;
import io.cairn.apihttp.HttpApiModule;
import io.cairn.apihttp.HttpSettings;
import io.cairn.distribution.config.ServerConfig;
import io.cairn.networkgrpc.PeerPages;

/** Serves HTTP alongside gRPC, as configured. */
@Module(includes = HttpApiModule.class)
public interface HttpModule {
  /** Some endpoints are also served on the peer port. */
  @Binds
  PeerPages pages(MemberPages pages);

  @Provides
  static HttpSettings settings(ServerConfig config) {
    ServerConfig.Http http = config.http();
    return new HttpSettings(
        http.origins(),
        http.hosts(),
        http.gateway(),
        http.console(),
        http.addresses(),
        http.healthAddresses());
  }
}
