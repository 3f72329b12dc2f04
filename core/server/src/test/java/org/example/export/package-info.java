// SPDX-License-Identifier: Apache-2.0
/** A plugin as another project writes it. The server tells such plugins by their package. */
@NullMarked
package org.example.export;

import org.jspecify.annotations.NullMarked;
