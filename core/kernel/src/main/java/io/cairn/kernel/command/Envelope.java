// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import io.cairn.spi.auth.Identity;

/**
 * A command with its header, as it is stored in the log.
 *
 * @param requestId the id of the request, which is unique across all members
 * @param identity the user that made the request, anonymous while authentication is disabled
 * @param command the command
 */
public record Envelope(long requestId, Identity identity, Command<?> command) {}
