// SPDX-License-Identifier: Apache-2.0
/** A real S3 server for tests, and the tests of the archive plugin on it. */
@NullMarked
package io.cairn.endtoend.archive;

import org.jspecify.annotations.NullMarked;
