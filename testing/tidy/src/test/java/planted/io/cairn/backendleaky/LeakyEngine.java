// SPDX-License-Identifier: Apache-2.0
package planted.io.cairn.backendleaky;

import io.cairn.tidy.Breaks;

/** Public without need. */
@Breaks("BACKENDS_HIDE_THEIR_INSIDES")
public final class LeakyEngine {}
