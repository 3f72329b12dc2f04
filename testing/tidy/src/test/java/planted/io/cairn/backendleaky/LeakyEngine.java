// SPDX-License-Identifier: Apache-2.0
package planted.io.cairn.backendleaky;

import io.cairn.tidy.Breaks;

/** An engine class that is needlessly public. */
@Breaks("BACKENDS_HIDE_THEIR_INSIDES")
public final class LeakyEngine {}
