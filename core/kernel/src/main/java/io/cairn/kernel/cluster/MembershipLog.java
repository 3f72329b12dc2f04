// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Member;

/** Logs each change of the membership that this member applies, in the words of etcd's log. */
public record MembershipLog(EventLog log, long self) implements MemberRegistry.Listener {
  @Override
  public void changed(Membership before, Membership after) {
    for (Member member : after.members()) {
      Member former = before.findMember(member.id()).orElse(null);
      if (former == null) {
        report("added member", "added-peer", member, after);
        continue;
      }
      if (former.learner() && !member.learner()) {
        report("promoted member", "promoted-peer", member, after);
      }
      if (!former.peerUrls().equals(member.peerUrls())) {
        report("updated member", "updated-remote-peer", member, after);
      }
    }
    for (Member former : before.members()) {
      if (after.findMember(former.id()).isEmpty()) {
        report("removed member", "removed-remote-peer", former, after);
      }
    }
  }

  private void report(String message, String role, Member member, Membership after) {
    log.info(
        message,
        field("local-member-id", Long.toHexString(self)),
        field(role + "-id", Long.toHexString(member.id())),
        field(
            role + "-urls",
            member.peerUrls().stream().map(url -> url.replaceFirst("//[^/]*@", "//")).toList()),
        field(role + "-is-learner", member.learner()),
        field("voters", after.voters().size()));
  }
}
