// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import java.util.random.RandomGenerator;

/**
 * The source of randomness for tokens and password salts. If the Dagger component does not bind a
 * source, the platform's secure generator is used. Simulations bind a source in order to be
 * repeatable.
 *
 * @param random the generator, which all threads share
 */
public record SecretSource(RandomGenerator random) {}
