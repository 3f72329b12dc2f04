// SPDX-License-Identifier: Apache-2.0
/** A kernel that breaks the rules for all modules. */
@NullMarked
package planted.io.cairn.kernel;

import org.jspecify.annotations.NullMarked;
