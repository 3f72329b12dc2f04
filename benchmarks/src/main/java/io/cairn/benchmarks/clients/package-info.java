// SPDX-License-Identifier: Apache-2.0
/** The comparison of cairn-client with jetcd, which {@code benchmarks/compare-clients} runs. */
@NullMarked
package io.cairn.benchmarks.clients;

import org.jspecify.annotations.NullMarked;
