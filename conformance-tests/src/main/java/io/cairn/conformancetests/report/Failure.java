// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

/**
 * A test that failed.
 *
 * @param test its path, from the class down, with the seed if it is random
 * @param message a short description of the failure
 * @param trace the whole stack trace
 */
public record Failure(String test, String message, String trace) {}
