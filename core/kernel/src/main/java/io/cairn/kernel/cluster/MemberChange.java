// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConfigurationChange.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.WireCursor;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A membership change, as the registry reads it from a configuration entry.
 *
 * <p>The context of an entry is a protobuf message: field 1 is the member ({@link MemberFormat}),
 * field 2 the learner limit, and field 3 the record of a takeover. The entry carries the limit so
 * that all members make the same decision, even if they are configured with different limits.
 *
 * @param kind the kind of change
 * @param member the member: all fields for a new member, id and peer URLs for an update, otherwise
 *     only the id
 * @param learnersMax the largest number of learners after the change
 * @param forced present if a {@link Takeover} makes the change
 */
public record MemberChange(
    Kind kind, Member member, int learnersMax, @Nullable ForcedRemoval forced) {
  private static final int TAG_MEMBER = 0x0a;
  private static final int TAG_LEARNERS_MAX = 0x10;
  private static final int TAG_FORCED = 0x1a;

  /** Creates a change that a leader proposes. */
  public MemberChange(Kind kind, Member member, int learnersMax) {
    this(kind, member, learnersMax, null);
  }

  /**
   * The change that adds a founding member. The log of a new cluster begins with one such change
   * per founder.
   */
  public static MemberChange ofInitialMember(long id, String name, List<String> peerUrls) {
    return new MemberChange(Kind.ADD_VOTER, new Member(id, name, peerUrls, List.of(), false), 0);
  }

  public static MemberChange add(long id, List<String> peerUrls, boolean learner, int learnersMax) {
    return new MemberChange(
        learner ? Kind.ADD_LEARNER : Kind.ADD_VOTER,
        new Member(id, "", peerUrls, List.of(), learner),
        learnersMax);
  }

  public static MemberChange remove(long id) {
    return new MemberChange(Kind.REMOVE, bare(id, List.of()), 0);
  }

  static MemberChange update(long id, List<String> peerUrls) {
    return new MemberChange(Kind.UPDATE, bare(id, peerUrls), 0);
  }

  static MemberChange promote(long id) {
    return new MemberChange(Kind.PROMOTE, bare(id, List.of()), 0);
  }

  /** The first change of a takeover. It only demands a raise of the revision. */
  static MemberChange takeOver(Member survivor, ForcedRemoval forced) {
    return new MemberChange(Kind.UPDATE, bare(survivor.id(), survivor.peerUrls()), 0, forced);
  }

  static MemberChange force(long id, ForcedRemoval forced) {
    return new MemberChange(Kind.REMOVE, bare(id, List.of()), 0, forced);
  }

  /** Encodes this change for the consensus engine. */
  public ConfigurationChange encode() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    MemberFormat.writeBytes(out, TAG_MEMBER, MemberFormat.encode(member));
    if (learnersMax != 0) {
      MemberFormat.writeVarint(out, TAG_LEARNERS_MAX, learnersMax);
    }
    if (forced != null) {
      MemberFormat.writeBytes(out, TAG_FORCED, forced.encode());
    }
    return new ConfigurationChange(kind, member.id(), Bytes.of(out.toByteArray()));
  }

  /**
   * Decodes a membership change. Throws {@link IllegalArgumentException} if the change's context
   * field is malformed.
   */
  static MemberChange decode(ConfigurationChange change) {
    Member member = bare(change.member(), List.of());
    int learnersMax = 0;
    ForcedRemoval forced = null;
    WireCursor in = new WireCursor(change.context());
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case TAG_MEMBER -> member = MemberFormat.decode(change.member(), in.bytes());
        case TAG_LEARNERS_MAX -> learnersMax = in.toInt(in.varint());
        case TAG_FORCED -> forced = ForcedRemoval.decode(in.bytes());
        default -> in.skip(tag);
      }
    }
    return new MemberChange(change.kind(), member, learnersMax, forced);
  }

  private static Member bare(long id, List<String> peerUrls) {
    return new Member(id, "", peerUrls, List.of(), false);
  }
}
