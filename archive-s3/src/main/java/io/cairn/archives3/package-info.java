// SPDX-License-Identifier: Apache-2.0
/**
 * The archive plugin for Amazon S3 and compatible object stores. It stores named objects and does
 * not interpret their content. Start at {@link io.cairn.archives3.S3ArchivePlugin}.
 */
@NullMarked
package io.cairn.archives3;

import org.jspecify.annotations.NullMarked;
