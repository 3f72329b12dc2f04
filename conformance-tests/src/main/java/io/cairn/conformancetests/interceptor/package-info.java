// SPDX-License-Identifier: Apache-2.0
/**
 * The kit for interceptors. Start with {@link
 * io.cairn.conformancetests.interceptor.InterceptorConformance}.
 */
@NullMarked
package io.cairn.conformancetests.interceptor;

import org.jspecify.annotations.NullMarked;
