// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import java.util.List;

/**
 * The authenticated sender of a request, as interceptors and routes see it. It holds no credential.
 *
 * @param user the user's name; empty while authentication is disabled
 * @param roles the user's stored roles, and those that the credential grants
 * @param isAdministrator whether the sender may administer the cluster. While authentication is
 *     disabled, every sender may
 * @param certificateName the common name of the verified client certificate; empty if the transport
 *     presents none
 * @param address the client's address, such as {@code 10.0.0.7:41234}; empty if it has none
 * @param isLocal whether the sender is the member's own process: an extension or an embedding
 *     program
 */
public record Requester(
    String user,
    List<String> roles,
    boolean isAdministrator,
    String certificateName,
    String address,
    boolean isLocal) {
  /** Copies the roles. */
  public Requester {
    roles = List.copyOf(roles);
  }

  /** Describes a remote user who is not an administrator, for tests. */
  public static Requester of(String user, String... roles) {
    return new Requester(user, List.of(roles), false, "", "", false);
  }
}
