// SPDX-License-Identifier: Apache-2.0
/** Tests of the Helm chart, with a real API server and with processes in place of pods. */
@NullMarked
package io.cairn.endtoend.helm;

import org.jspecify.annotations.NullMarked;
