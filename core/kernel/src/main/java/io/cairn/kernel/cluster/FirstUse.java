// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.command.VersionLabels;
import io.cairn.kernel.request.ServiceContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The replicated record of whether a cluster has served clients.
 *
 * <p>A member of any release publishes its attributes before it serves, and a restore discards
 * them. So published attributes are that record, unless they have the label {@link #AWAITS_USERS}.
 */
public final class FirstUse {
  /** Says that a member has found its cluster unused, and serves only after it has got users. */
  public static final String AWAITS_USERS = "awaits-users";

  private FirstUse() {}

  /** Whether the cluster is in use, as of the entries that this member has applied. */
  public static boolean hasServed(Membership membership, long revision) {
    // No client has data in a store that never had a key. Its founders start in any order, and
    // perhaps only one of them has the password.
    if (revision == 1) {
      return false;
    }
    if (membership.releases().isEmpty()) {
      // The attributes of a member are removed with it.
      return !membership.removed().isEmpty();
    }
    return membership.releases().stream()
        .anyMatch(release -> !VersionLabels.of(release.version()).contains(AWAITS_USERS));
  }

  /** Returns {@code labels}, but without {@link #AWAITS_USERS} if the cluster is in use. */
  static CompletableFuture<List<String>> confirm(
      List<String> labels, ServiceContext context, MemberRegistry members) {
    List<String> others = labels.stream().filter(label -> !label.equals(AWAITS_USERS)).toList();
    if (others.equals(labels) || context.callers().view().enabled()) {
      return CompletableFuture.completedFuture(others);
    }
    // The new attributes replace this member's former ones, which may still be only in the log.
    return context
        .barrier()
        .pass()
        .thenApplyAsync(
            state -> hasServed(members.membership(), state.revision()) ? others : labels,
            context.background()::execute);
  }
}
