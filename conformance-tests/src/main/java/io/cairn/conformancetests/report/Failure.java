// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

/**
 * A test that failed.
 *
 * @param test the test's path, starting at its class; includes the seed of a randomized test
 * @param message a short description of the failure
 * @param trace the whole stack trace
 */
public record Failure(String test, String message, String trace) {}
