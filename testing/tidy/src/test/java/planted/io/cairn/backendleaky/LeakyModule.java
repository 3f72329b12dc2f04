// SPDX-License-Identifier: Apache-2.0
package planted.io.cairn.backendleaky;

import dagger.Module;
import dagger.Provides;
import io.cairn.tidy.Breaks;

/** Binds a part beside the plugins. */
@Module
public interface LeakyModule {
  @Provides
  @Breaks("MODULES_PROVIDE_ONLY_PLUGINS")
  static String part() {
    return "part";
  }
}
