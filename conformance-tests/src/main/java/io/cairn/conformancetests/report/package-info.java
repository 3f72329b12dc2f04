// SPDX-License-Identifier: Apache-2.0
/**
 * The classes that all kits share. They define rules, run suites on an implementation, and report
 * the results.
 *
 * <p>A kit has a {@link io.cairn.conformancetests.report.Catalogue} of the rules of its contract,
 * and a set of suites. Each test declares the rules that it covers with {@link
 * io.cairn.conformancetests.report.TestsRule}. An {@link
 * io.cairn.conformancetests.report.Examination} runs the suites and folds their results into one
 * outcome per rule; rules without a test are in the report too. This package must never depend on
 * an implementation under test. Start reading at {@link
 * io.cairn.conformancetests.report.Examination}.
 */
@NullMarked
package io.cairn.conformancetests.report;

import org.jspecify.annotations.NullMarked;
