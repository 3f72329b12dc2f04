// SPDX-License-Identifier: Apache-2.0
/** What a fixture needs to create a plugin's part without a server. */
@NullMarked
package io.cairn.conformancetests.plugin;

import org.jspecify.annotations.NullMarked;
