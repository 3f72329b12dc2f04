// SPDX-License-Identifier: Apache-2.0
/**
 * The common parts of all kits: rules, an examination that runs suites on a subject, and its
 * report.
 *
 * <p>A kit has a {@link io.cairn.conformancetests.report.Catalogue} of the rules of its contract,
 * and a set of suites. Each test declares the rules that it covers with {@link
 * io.cairn.conformancetests.report.TestsRule}. An {@link
 * io.cairn.conformancetests.report.Examination} runs the suites and folds their results into one
 * outcome per rule; rules without a test are in the report too. This package must never depend on a
 * subject. Start reading at {@link io.cairn.conformancetests.report.Examination}.
 */
@NullMarked
package io.cairn.conformancetests.report;

import org.jspecify.annotations.NullMarked;
