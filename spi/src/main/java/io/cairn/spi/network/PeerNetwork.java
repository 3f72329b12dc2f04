// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.network;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Messages between the members of a cluster (N1).
 *
 * <p><b>Threads.</b> Any thread may send; receivers are called on a lane of the network and must
 * return quickly. <b>Blocking.</b> Never. <b>Failure.</b> A full queue drops messages. Lost
 * messages are not reported individually; see {@link Watcher#lost}.
 */
@ThreadSafe
public interface PeerNetwork {
  /**
   * The kind of traffic that a message belongs to. Each channel has its own connection and limits.
   */
  enum Channel {
    /** Raft messages. */
    CONSENSUS,
    /** Snapshot streams, which must never delay Raft messages. */
    SNAPSHOT,
    /** Requests between the kernels of two members. */
    KERNEL
  }

  /** Receives the messages of a channel. */
  @FunctionalInterface
  interface Receiver {
    /** Processes one message; must return quickly. */
    void received(long from, Bytes message);
  }

  /** Responds to requests from other members. */
  @FunctionalInterface
  interface Responder {
    /** Responds to one request; the stage may fail. */
    CompletionStage<Bytes> respond(long from, Bytes request);
  }

  /** Responds to processes that ask to become members. */
  @FunctionalInterface
  @OnLane("peer-network")
  interface JoinResponder {
    /**
     * Responds to one request; the stage may fail.
     *
     * @param isCertifiedFor a predicate on peer URLs. It is true if the caller has presented a
     *     verified peer certificate that is valid for the URL's host (N2)
     * @param mayBeClient whether the certificates of clients are valid at this port. The caller may
     *     then be a client, whatever its certificate names
     */
    CompletionStage<Bytes> respond(
        Predicate<String> isCertifiedFor, boolean mayBeClient, Bytes request);
  }

  /** Observes the state of the connections to peers. */
  @OnLane("peer-network")
  interface Watcher {
    /**
     * Reports that a connection with {@code member} is established. The member's messages come from
     * the given incarnation and restart count ({@code boot}). After each restart of the member, the
     * network calls this method before delivering the first message. The network also calls it
     * whenever messages can be sent to the member again. Several calls may therefore have the same
     * restart count.
     */
    void connected(long member, long incarnation, long boot);

    /**
     * Reports that messages to {@code member} were lost, or that the connection was lost. The
     * network calls this once per outage, not once per message. An outage lasts until messages can
     * be sent again.
     */
    void lost(long member);

    /**
     * Reports evidence that the process of {@code member} has exited: its connections have closed,
     * and its address does not take a new one. Silence or a broken connection alone is not such
     * evidence. The report may be wrong or repeated, and a network need not make it.
     */
    default void gone(long member) {}

    /**
     * Reports that a part of a long message has arrived on {@link Channel#CONSENSUS}. Heartbeats
     * wait behind it, although the member is alive. A network need not make this report.
     */
    default void receiving(long member) {}

    /**
     * Reports that {@code member} refuses this member. Called at the first refusal and when the
     * reason changes, not at each attempt. After {@link Refusal#REMOVED}, this member has been
     * removed from the other member's cluster, by an operator or by a takeover.
     *
     * @param reason for {@link Refusal#UNWELCOME}, a string that contains the result of the other
     *     member's {@link Gate}. For {@link Refusal#REMOVED}, it may contain {@link #ON_REQUEST}
     */
    void refused(long member, Refusal refusal, String reason);
  }

  /** The reason why a member refuses a connection from a peer. */
  enum Refusal {
    /** The refused member has been removed from the cluster ({@link #forget}). */
    REMOVED,
    /** The two members belong to different clusters. */
    OTHER_CLUSTER,
    /** A member other than the expected one listens at the address. */
    OTHER_MEMBER,
    /** The other member's {@link Gate} refused the connection. */
    UNWELCOME,
    /** The handshake is malformed, or there is no common protocol version. */
    UNINTELLIGIBLE
  }

  /**
   * Decides which peers may connect to this member.
   *
   * @see #admit
   */
  @FunctionalInterface
  interface Gate {
    /**
     * Returns the reason to refuse a peer, or null to accept the peer. The reason is a sentence for
     * the logs of both members.
     *
     * @param evidence what the peer has {@linkplain PeerNetwork#present presented}; empty if
     *     nothing
     */
    @Nullable String refuses(long member, long incarnation, long boot, Bytes evidence);
  }

  /** The result of {@link #connectedNanos} for a member without a connection. */
  long DISCONNECTED = -1;

  /** The cause of a removal that was no takeover. Peers match these words. */
  String ON_REQUEST = "on request";

  /**
   * Sets the peer URLs of a member, replacing earlier ones. Messages to unknown members are
   * dropped. However, if an unknown member connects and is accepted, the network uses the URLs that
   * it advertises. A lagging member can therefore follow a leader that is not yet in its member
   * list.
   */
  void reach(long member, List<String> urls);

  /** Closes the connections to a removed member, and refuses that member from now on. */
  void forget(long member);

  /**
   * Like {@link #forget(long)}, and puts {@code cause} into the reason that the refused member
   * gets. A network need not carry the cause. That member then has to {@linkplain #ask ask} for it.
   */
  default void forget(long member, String cause) {
    forget(member);
  }

  /** How long the connection to another member has been up, or {@link #DISCONNECTED}. */
  long connectedNanos(long member);

  /** Sends a message on a best-effort basis. The message may be dropped. */
  void send(long member, Channel channel, Bytes message);

  /** Sends a request; the stage fails if there is no response within {@code timeoutNanos}. */
  CompletionStage<Bytes> request(long member, Bytes request, long timeoutNanos);

  /**
   * Registers the receiver for a channel, which can have only one. Call this method before any
   * message can arrive.
   */
  void receive(Channel channel, Receiver receiver);

  /**
   * Registers the responder for peer requests. There can be only one. Call this method before any
   * request can arrive.
   */
  void respond(Responder responder);

  /**
   * Registers the observer of connections. Like a receiver, the observer is called on a lane of the
   * network. Register the observer before the first connection.
   */
  void watch(Watcher watcher);

  /**
   * Registers the {@link Gate} that decides which peers may connect. The gate may be called on any
   * thread. Register it before the first connection.
   */
  void admit(Gate gate);

  /**
   * Registers the history of the data directory. In each handshake, this member presents the
   * history to the other member's {@link Gate}. The history is a few hundred bytes that stay the
   * same while the process runs. Call this method before the first connection.
   */
  void present(Supplier<Bytes> evidence);

  /**
   * Registers the description of the cluster. Any client of a peer URL may read the description, in
   * particular a member that is about to join. Call this method before the first request.
   */
  void describe(Supplier<Bytes> description);

  /** Requests the {@linkplain #describe cluster description} from the member at a peer URL. */
  CompletionStage<Bytes> ask(String url, long timeoutNanos);

  /** Registers the only responder for {@link #askToJoin}. Register it before the first request. */
  void respondToJoins(JoinResponder responder);

  /**
   * Sends a request of at most 32 KiB to the {@link JoinResponder} of the member at a peer URL. The
   * caller need not be a member.
   */
  CompletionStage<Bytes> askToJoin(String url, Bytes request, long timeoutNanos);
}
