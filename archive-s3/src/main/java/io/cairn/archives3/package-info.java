// SPDX-License-Identifier: Apache-2.0
/**
 * The archive plugin for Amazon S3 and compatible object stores. It knows names and bytes, and
 * nothing of their meaning. Start at {@link io.cairn.archives3.S3ArchivePlugin}.
 */
@NullMarked
package io.cairn.archives3;

import org.jspecify.annotations.NullMarked;
