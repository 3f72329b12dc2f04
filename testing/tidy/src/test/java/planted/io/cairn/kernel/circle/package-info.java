// SPDX-License-Identifier: Apache-2.0
/** The first half of a dependency cycle between two packages. */
@NullMarked
package planted.io.cairn.kernel.circle;

import org.jspecify.annotations.NullMarked;
