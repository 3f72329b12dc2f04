// SPDX-License-Identifier: Apache-2.0
/**
 * Tests with real servers and real clients. Every test here starts processes on loopback with free
 * ports and temporary directories, and stops the processes afterwards. Classes named {@code *IT}
 * are slow or need etcd or etcdctl, so they run only in the profile {@code ci}. If those programs
 * are missing, the tests fail instead of being skipped. Start reading at {@link
 * io.cairn.endtoend.ServerProcess}.
 */
@NullMarked
package io.cairn.endtoend;

import org.jspecify.annotations.NullMarked;
