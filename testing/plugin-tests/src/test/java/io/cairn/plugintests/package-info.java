// SPDX-License-Identifier: Apache-2.0
/** Tests of interceptors, decorators and routes in whole servers. */
@NullMarked
package io.cairn.plugintests;

import org.jspecify.annotations.NullMarked;
