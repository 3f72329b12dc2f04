// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of a storage decorator, which wraps the engines of any backend. Start with {@link
 * io.cairn.spi.decorator.StorageDecorator}.
 *
 * <h2>Rules for a decorator</h2>
 *
 * <ul>
 *   <li>D1 A decorated backend keeps the rules of {@link io.cairn.spi.storage}.
 *   <li>D2 The decorator keeps all of its persistent state in the wrapped engine. A new instance
 *       with the same options reads what an earlier one wrote.
 *   <li>D3 A commit becomes one commit of the wrapped engine. The calls {@code barrier}, {@code
 *       reclaim}, {@code stopReclaiming} and {@code close} reach that engine.
 *   <li>D4 An exception of the wrapped engine keeps its class, because the class decides whether
 *       the member rebuilds its engine. For the same reason, a wrong option is reported by {@code
 *       open} as {@code Failed}, never as {@code Damaged}, unless D7 detects it.
 * </ul>
 *
 * <p>In {@code cairn-conformance-tests}, {@code StorageConformance} tests D1 and {@code
 * DecoratorConformance} tests the others.
 *
 * <h2>Rules for the server and its tools</h2>
 *
 * <ul>
 *   <li>D5 Decorators are part of a backend's name. In {@code rocksdb+a+b}, {@code a} wraps the
 *       backend and {@code b} wraps {@code a}. The data directory records the whole name. A start
 *       with another name is refused, and is not treated as damage.
 *   <li>D6 Snapshots, backups, archives and hashes are read through the decorators, so members may
 *       have different ones. The consensus log and the image of the key index do not pass through
 *       them.
 *   <li>D7 After {@code open}, the server reads known values of eight bytes from the table {@code
 *       meta}. If the wrapped engine has them but the decorators return none correctly, it refuses
 *       the options, and does not treat that as damage.
 * </ul>
 */
@NullMarked
package io.cairn.spi.decorator;

import org.jspecify.annotations.NullMarked;
