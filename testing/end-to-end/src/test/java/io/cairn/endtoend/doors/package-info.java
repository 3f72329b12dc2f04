// SPDX-License-Identifier: Apache-2.0
/**
 * Offers the credentials of a confined user to every port and route of a secured cluster. Start
 * reading at {@code EveryDoorIT}.
 */
@NullMarked
package io.cairn.endtoend.doors;

import org.jspecify.annotations.NullMarked;
