// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConfigurationChange.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.Member;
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
  private static final int MEMBER = 1;
  private static final int LEARNERS_MAX = 2;
  private static final int FORCED = 3;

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
    FieldWriter out =
        new FieldWriter()
            .explicitBytes(MEMBER, MemberFormat.encode(member))
            .number(LEARNERS_MAX, learnersMax)
            .bytes(FORCED, forced == null ? Bytes.EMPTY : forced.encode());
    return new ConfigurationChange(kind, member.id(), out.encoded().compact());
  }

  /**
   * Decodes a membership change. Throws {@link IllegalArgumentException} if the change's context
   * field is malformed.
   */
  static MemberChange decode(ConfigurationChange change) {
    FieldReader in = new FieldReader(change.context());
    List<Bytes> forced = in.repeated(FORCED);
    return new MemberChange(
        change.kind(),
        MemberFormat.decode(change.member(), in.bytes(MEMBER)),
        in.integer(LEARNERS_MAX),
        forced.isEmpty() ? null : ForcedRemoval.decode(forced.getLast()));
  }

  private static Member bare(long id, List<String> peerUrls) {
    return new Member(id, "", peerUrls, List.of(), false);
  }
}
