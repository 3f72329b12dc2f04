// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of requests and responses between kernels. A message has a version byte, a kind
 * byte, and then the fields in order. Numbers take eight bytes, big endian.
 *
 * <p>A release may add new kinds of request. A member rejects any request of an unknown version or
 * kind, and the sender retries until the leader changes or the request times out. So a sender that
 * depends on the response may use a new kind only after all members have been upgraded.
 */
final class PeerCodec {
  private static final byte VERSION = 1;
  private static final byte KEEP_ALIVE = 1;
  private static final byte TIME_TO_LIVE = 2;
  private static final byte PROMOTE = 3;
  private static final byte REFUSED = 4;
  private static final byte NOT_NOW = 5;
  private static final byte HASH = 6;
  private static final byte CONTENT_HASH = 7;
  private static final byte TRACE = 8;
  private static final byte MEMORY_LIMITS = 9;
  private static final byte WINDOW_HASH = 10;
  private static final byte COMPARED = 11;
  private static final byte INSPECT = 15;
  private static final byte SOUNDNESS = 20;
  private static final byte CONTRADICTED = 21;
  private static final byte SERVING = 22;
  private static final byte FITS = 23;
  private static final int HEAD_BYTES = 2;

  /**
   * The refusal reasons that do not lead to a retry. On the wire, a reason is encoded as its
   * position in this list.
   */
  private static final List<Reason> REFUSALS =
      List.of(
          new Reason.MemberNotFound(),
          new Reason.MemberNotLearner(),
          new Reason.LearnerNotReady(),
          new Reason.NotEnoughStarted(),
          PeerRequest.Fits.REFUSAL);

  private PeerCodec() {}

  static Bytes encode(PeerRequest request) {
    return switch (request) {
      case PeerRequest.KeepAlive(long lease, long sender, long term) ->
          term == 0 ? message(KEEP_ALIVE, lease) : message(KEEP_ALIVE, lease, sender, term);
      case PeerRequest.TimeToLive(long lease, boolean keys) ->
          message(TIME_TO_LIVE, lease, keys ? 1 : 0);
      case PeerRequest.Promote(long member) -> message(PROMOTE, member);
      case PeerRequest.Inspect(Bytes content) -> inspection(content);

      case PeerRequest.ContentHash(long revision) -> message(CONTENT_HASH, revision);
      case PeerRequest.WindowHash(long floor, RevisionKey from, long last, long bytes) ->
          message(WINDOW_HASH, floor, from.main(), from.sub(), last, bytes);
      case PeerRequest.Compared(RevisionKey next, long last, long equalMillis) ->
          message(COMPARED, next.main(), next.sub(), last, equalMillis);
      case PeerRequest.Soundness() -> message(SOUNDNESS);
      // These two are encoded as variants of SOUNDNESS.
      case PeerRequest.Serving() -> message(SOUNDNESS, SERVING);
      case PeerRequest.Fits() -> message(SOUNDNESS, FITS);
      case PeerRequest.Contradicted(long revision) -> message(CONTRADICTED, revision);
      case PeerRequest.MemoryLimits() -> message(MEMORY_LIMITS);
      case PeerRequest.Trace(long requestId, String context) -> trace(requestId, context);
    };
  }

  /**
   * Decodes a message. Throws {@link IllegalArgumentException} if this release does not know the
   * message's version or kind.
   */
  static PeerRequest decodeRequest(Bytes message) {
    ByteBuffer in = open(message);
    try {
      byte kind = in.get();
      return switch (kind) {
        case KEEP_ALIVE ->
            in.remaining() > Long.BYTES
                ? new PeerRequest.KeepAlive(in.getLong(), in.getLong(), in.getLong())
                : new PeerRequest.KeepAlive(in.getLong(), 0, 0);
        case TIME_TO_LIVE -> new PeerRequest.TimeToLive(in.getLong(), in.getLong() != 0);
        case PROMOTE -> new PeerRequest.Promote(in.getLong());
        case INSPECT -> new PeerRequest.Inspect(Bytes.copyOf(in));

        case CONTENT_HASH -> new PeerRequest.ContentHash(in.getLong());
        case WINDOW_HASH ->
            new PeerRequest.WindowHash(
                in.getLong(), position(in), below(Long.MAX_VALUE, in), in.getLong());
        case COMPARED ->
            new PeerRequest.Compared(position(in), below(Long.MAX_VALUE, in), in.getLong());
        case MEMORY_LIMITS -> new PeerRequest.MemoryLimits();
        case SOUNDNESS -> {
          long variant = in.hasRemaining() ? in.getLong() : SOUNDNESS;
          yield variant == SERVING
              ? new PeerRequest.Serving()
              : variant == FITS ? new PeerRequest.Fits() : new PeerRequest.Soundness();
        }
        case CONTRADICTED -> new PeerRequest.Contradicted(in.getLong());
        case TRACE -> new PeerRequest.Trace(in.getLong(), US_ASCII.decode(in).toString());
        default -> throw new IllegalArgumentException("unknown request type " + kind);
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the request is truncated", e);
    }
  }

  static Bytes encode(PeerResponse response) {
    return switch (response) {
      case PeerResponse.KeptAlive(long ttl) -> message(KEEP_ALIVE, ttl);
      case PeerResponse.TimeToLive(long ttl, long granted, List<Bytes> keys) ->
          timeToLive(ttl, granted, keys);
      case PeerResponse.Promoted(long index) -> message(PROMOTE, index);
      case PeerResponse.Inspected(Bytes content) -> inspection(content);
      case PeerResponse.Hash(int hash, long compactRevision) ->
          message(HASH, hash, compactRevision);
      case PeerResponse.MemoryLimits(long indexBytes, long leases) ->
          message(MEMORY_LIMITS, indexBytes, leases);
      case PeerResponse.Refused(Reason reason) -> {
        int number = REFUSALS.indexOf(reason);
        yield number < 0 ? message(NOT_NOW) : message(REFUSED, number);
      }
      case PeerResponse.Sound() -> message(SOUNDNESS);
      case PeerResponse.Serving(
              boolean isPrompt,
              boolean offersToLead,
              boolean renews,
              long term) ->
          message(SERVING, isPrompt ? 1 : 0, offersToLead ? 1 : 0, renews ? 1 : 0, term);
      case PeerResponse.NotNow() -> message(NOT_NOW);
    };
  }

  /**
   * Decodes a message. Throws {@link IllegalArgumentException} if this release does not know the
   * message's version or kind.
   */
  static PeerResponse decodeResponse(Bytes message) {
    ByteBuffer in = open(message);
    try {
      byte kind = in.get();
      return switch (kind) {
        case KEEP_ALIVE -> new PeerResponse.KeptAlive(in.getLong());
        case TIME_TO_LIVE ->
            new PeerResponse.TimeToLive(in.getLong(), in.getLong(), keys(in, in.getLong()));
        case PROMOTE -> new PeerResponse.Promoted(in.getLong());
        case INSPECT -> new PeerResponse.Inspected(Bytes.copyOf(in));
        case HASH -> new PeerResponse.Hash((int) in.getLong(), in.getLong());
        case MEMORY_LIMITS -> new PeerResponse.MemoryLimits(in.getLong(), in.getLong());
        case REFUSED -> refused(in.getLong());
        case SOUNDNESS -> new PeerResponse.Sound();
        case SERVING -> serving(in);
        case NOT_NOW -> new PeerResponse.NotNow();
        default -> throw new IllegalArgumentException("unknown response type " + kind);
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the response is truncated", e);
    }
  }

  private static RevisionKey position(ByteBuffer in) {
    return new RevisionKey(below(Long.MAX_VALUE, in), (int) below(Integer.MAX_VALUE, in), false);
  }

  private static long below(long limit, ByteBuffer in) {
    long number = in.getLong();
    if (number < 0 || number >= limit) {
      throw new IllegalArgumentException("invalid revision " + number);
    }
    return number;
  }

  private static Bytes trace(long requestId, String context) {
    byte[] text = context.getBytes(US_ASCII);
    return Bytes.of(
        ByteBuffer.allocate(HEAD_BYTES + Long.BYTES + text.length)
            .put(VERSION)
            .put(TRACE)
            .putLong(requestId)
            .put(text)
            .array());
  }

  private static Bytes inspection(Bytes content) {
    return Bytes.of(
        ByteBuffer.allocate(HEAD_BYTES + content.length())
            .put(VERSION)
            .put(INSPECT)
            .put(content.asByteBuffer())
            .array());
  }

  private static PeerResponse refused(long number) {
    return number >= 0 && number < REFUSALS.size()
        ? new PeerResponse.Refused(REFUSALS.get((int) number))
        : new PeerResponse.NotNow();
  }

  private static Bytes timeToLive(long ttl, long granted, List<Bytes> keys) {
    int size = HEAD_BYTES + 3 * Long.BYTES;
    for (Bytes key : keys) {
      size = Math.addExact(size, Integer.BYTES + key.length());
    }
    ByteBuffer out = ByteBuffer.allocate(size).put(VERSION).put(TIME_TO_LIVE);
    out.putLong(ttl).putLong(granted).putLong(keys.size());
    for (Bytes key : keys) {
      out.putInt(key.length()).put(key.array(), key.offset(), key.length());
    }
    return Bytes.of(out.array());
  }

  private static List<Bytes> keys(ByteBuffer in, long count) {
    List<Bytes> keys = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      int length = in.getInt();
      if (length < 0 || length > in.remaining()) {
        throw new IllegalArgumentException("invalid key length " + length + " bytes");
      }
      byte[] key = new byte[length];
      in.get(key);
      keys.add(Bytes.of(key));
    }
    return keys;
  }

  private static Bytes message(byte kind, long... numbers) {
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + numbers.length * Long.BYTES);
    out.put(VERSION).put(kind);
    for (long number : numbers) {
      out.putLong(number);
    }
    return Bytes.of(out.array());
  }

  private static ByteBuffer open(Bytes message) {
    ByteBuffer in = message.asByteBuffer();
    if (in.remaining() < HEAD_BYTES) {
      throw new IllegalArgumentException("the peer message is truncated");
    }
    byte version = in.get();
    if (version != VERSION) {
      throw new IllegalArgumentException(
          "the peer message has version " + version + "; this member reads version " + VERSION);
    }
    return in;
  }

  private static PeerResponse serving(ByteBuffer in) {
    return new PeerResponse.Serving(
        in.getLong() != 0, in.getLong() != 0, in.getLong() != 0, in.getLong());
  }
}
