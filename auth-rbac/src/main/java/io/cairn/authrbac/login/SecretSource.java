// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import java.util.random.RandomGenerator;

/**
 * The source of randomness for tokens and password salts. If a component binds none, the platform's
 * secure generator is used. Simulations bind one in order to be repeatable.
 *
 * @param random shared by all threads
 */
public record SecretSource(RandomGenerator random) {}
