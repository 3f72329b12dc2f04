// SPDX-License-Identifier: Apache-2.0
/**
 * Real stores for tests, with one, three or five members. They start within milliseconds, keep
 * everything in memory and listen on free loopback ports only.
 *
 * <p>Start reading at {@link io.cairn.junit.CairnStore}, which provides stores to JUnit tests, and
 * at {@link io.cairn.junit.TestStore}, which controls a store. The other classes assemble members
 * from the server's own kernel, consensus and transport. The test controls the members' clock,
 * network and disks. This package must not become part of a server.
 */
@NullMarked
package io.cairn.junit;

import org.jspecify.annotations.NullMarked;
