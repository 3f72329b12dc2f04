// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.directory.EngineDirectories;

/**
 * The storage backend of a member.
 *
 * @param backend the name that the data directory records
 * @param isDurable whether engines keep their data across restarts
 */
public record StorageSource(String backend, boolean isDurable, EngineDirectories.Opener opener) {}
