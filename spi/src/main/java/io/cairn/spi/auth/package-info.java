// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of access control: authentication of callers, and their permissions.
 *
 * <p>An {@link io.cairn.spi.auth.Authenticator} turns the credentials of a call into an {@link
 * io.cairn.spi.auth.Identity}; it may be slow and runs on a separate lane. An {@link
 * io.cairn.spi.auth.AccessControl} holds users, roles and permissions as replicated state and
 * decides from an immutable view.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>A1 {@code apply} is a function of the loaded state and the command: no clock, no
 *       randomness, no local configuration; random values (password hashes, tokens) are in the
 *       command.
 *   <li>A2 Mutations that {@code apply} adds to the batch are committed together with the entry's
 *       other effects. Loading what was stored gives the same state.
 *   <li>A3 A view never changes; {@code check} on it may be called from any thread and never
 *       blocks.
 *   <li>A4 While authentication is disabled, every check passes and credentials are ignored.
 *   <li>A5 A credential that is present but not valid is refused. The caller neither counts as
 *       anonymous, nor as the user of another credential, such as its certificate.
 *   <li>A6 Users, roles and settings are stored as {@link io.cairn.spi.auth.AccessTable} says, so
 *       that backups can be exchanged with etcd.
 *   <li>A7 For {@code UserAdd} and {@code UserChangePassword}, {@code apply} gets the hash in place
 *       of the password. An empty password stays empty, and no login with it succeeds.
 *   <li>A8 Neither commands nor stored rows contain a secret with which a client could act as a
 *       user: no password and no token.
 *   <li>A9 A token becomes invalid when its user is deleted, when the user's password changes, and
 *       when authentication is disabled. Signed tokens hold the revision of the state and expire.
 *   <li>A10 A range is permitted if every key in it is permitted, even if different permissions
 *       cover the keys. A permission for a single key covers this key alone, and a read permission
 *       permits no writes.
 *   <li>A11 While authentication is enabled, users with the role {@code root} may do everything,
 *       and only they may administer the cluster. Anonymous callers may do nothing.
 * </ul>
 */
@NullMarked
package io.cairn.spi.auth;

import org.jspecify.annotations.NullMarked;
