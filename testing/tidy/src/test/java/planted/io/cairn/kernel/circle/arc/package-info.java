// SPDX-License-Identifier: Apache-2.0
/** The second half of a dependency cycle between two packages. */
@NullMarked
package planted.io.cairn.kernel.circle.arc;

import org.jspecify.annotations.NullMarked;
