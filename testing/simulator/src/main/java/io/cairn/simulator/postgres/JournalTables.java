// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.postgres;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.consensuspostgres.journal.Request;
import io.cairn.consensuspostgres.journal.Response;
import io.cairn.consensuspostgres.journal.Response.Verdict;
import io.cairn.consensuspostgres.journal.StoredSnapshot;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tables of one database server, and the functions of {@code functions.sql} that operate on
 * them.
 */
@OnLane("simulation")
final class JournalTables {
  private record MemberRow(
      Request.Sender sender, long sequence, long held, Response.Receipt receipt) {}

  private final Rng ids;
  private final long cluster;

  /** The batches in the log, keyed by the index of their last entry. */
  private final TreeMap<Long, Response.Batch> log = new TreeMap<>();

  private final Map<Long, MemberRow> members = new TreeMap<>();
  private final Map<Long, Long> formerEpochs = new TreeMap<>();
  private final Map<Long, List<Bytes>> chunks = new TreeMap<>();
  private long epoch;
  private long index;
  private long term;
  private long leader;
  private long start;
  private long boundary;
  private long segmentBytes;
  private long upload;
  private StoredSnapshot snapshot = StoredSnapshot.NONE;
  private boolean isSnapshotDistrusted;
  private long branch;

  /** Null unless the journal is in doubt. The model has no clock, so all rows count as recent. */
  private @Nullable List<Long> witnesses;

  /** Whether the tables are on another server than the one on which the epoch began. */
  private boolean hasMoved;

  JournalTables(long cluster, long index, long term, long epoch, Rng ids) {
    this.ids = ids;
    this.cluster = cluster;
    this.index = index;
    this.start = index;
    this.boundary = index;
    this.term = term;
    this.epoch = epoch;
  }

  /** Returns the same tables on another server. */
  JournalTables copy() {
    JournalTables copy = new JournalTables(cluster, index, term, epoch, ids);
    copy.log.putAll(log);
    copy.members.putAll(members);
    copy.formerEpochs.putAll(formerEpochs);
    chunks.forEach((id, stored) -> copy.chunks.put(id, new ArrayList<>(stored)));
    copy.leader = leader;
    copy.start = start;
    copy.boundary = boundary;
    copy.segmentBytes = segmentBytes;
    copy.upload = upload;
    copy.snapshot = snapshot;
    copy.isSnapshotDistrusted = isSnapshotDistrusted;
    copy.branch = branch;
    copy.witnesses = witnesses;
    copy.hasMoved = true;
    return copy;
  }

  long cluster() {
    return cluster;
  }

  private void beginEpoch(boolean isFollowed) {
    hasMoved = false;
    branch = isFollowed ? branch : drawId();
    if (witnesses == null && index > 0) {
      witnesses = List.copyOf(members.keySet());
    }
    formerEpochs.put(epoch, index);
    epoch = drawId();
    upload = 0;
  }

  /** As in PostgreSQL, ids are random. Two copies that counted would reach the same id. */
  private long drawId() {
    return 1 + (ids.next() >>> 2);
  }

  /**
   * Executes one request from a member. A delayed request is normally refused if a newer request
   * from the same process has overtaken it. Passing false for {@code fences} disables this check.
   */
  Response exchange(Request request, boolean fences) {
    Request.Sender sender = request.sender();
    if (sender.cluster() != cluster) {
      return refusal(Verdict.OTHER_CLUSTER);
    }
    MemberRow was = members.get(sender.member());
    boolean continues = was != null && was.sender.equals(sender);
    if (was != null
        && was.sender.boot() >= sender.boot()
        && !(continues && (was.sequence < request.sequence() || !fences))) {
      return refusal(Verdict.FENCED);
    }
    if (hasMoved) {
      beginEpoch(continues && request.epoch() == epoch && request.seen() <= index);
    }
    long end =
        request.epoch() == epoch
            ? index
            : request.epoch() == 0 ? 0 : formerEpochs.getOrDefault(request.epoch(), -1L);
    if (request.seen() > end) {
      if (request.epoch() != 0 && end >= 0) {
        witnesses = List.of();
      }
      return refusal(Verdict.LOST);
    }
    List<Response.Batch> batches = read(request);
    Response.Receipt receipt = was != null && continues ? was.receipt : Response.Receipt.NONE;
    Request.Append append = request.isWaiting() && witnesses == null ? null : request.append();
    if (witnesses != null
        && (!request.isWaiting()
            || append != null
            || (request.epoch() != 0 && witnesses.contains(sender.member())))) {
      witnesses = null;
    }
    if (append != null
        && (index == 0 || !append.ifEmpty())
        && (append.ifTerm() == 0 || append.ifTerm() == term)) {
      if (append.ifTerm() != 0) {
        term++;
        leader = append.leader();
      }
      receipt = new Response.Receipt(request.sequence(), index + 1, term);
      index += append.count();
      segmentBytes += append.data().length();
      log.put(index, new Response.Batch(receipt.first(), term, append.data()));
    }
    members.put(
        sender.member(), new MemberRow(sender, request.sequence(), request.held(), receipt));
    List<Response.Presence> present =
        members.values().stream()
            .map(row ->
                new Response.Presence(
                    row.sender.member(),
                    row.sender.run() ^ row.sequence,
                    row.held,
                    row.sender.run()))
            .toList();
    return new Response(Verdict.ACCEPTED, head(), receipt, present, batches);
  }

  private List<Response.Batch> read(Request request) {
    List<Response.Batch> batches = new ArrayList<>();
    long room = request.held() >= start ? request.bytesMax() : 0;
    for (Response.Batch batch : log.tailMap(request.held(), false).values()) {
      if (room <= 0) {
        break;
      }
      batches.add(batch);
      room -= batch.data().length();
    }
    return batches;
  }

  private Response refusal(Verdict verdict) {
    return new Response(verdict, head(), Response.Receipt.NONE, List.of(), List.of());
  }

  private Head head() {
    return new Head(
        cluster,
        epoch,
        index,
        term,
        leader,
        start,
        boundary,
        segmentBytes,
        snapshot,
        isSnapshotDistrusted,
        branch,
        witnesses != null);
  }

  void rotate() {
    if (boundary == start) {
      boundary = index;
      segmentBytes = 0;
    }
  }

  void trim() {
    if (start < boundary && boundary <= snapshot.index() && !isSnapshotDistrusted) {
      start = boundary;
      log.headMap(start, true).clear();
      beginSnapshot(0);
    }
  }

  void beginSnapshot(long id) {
    upload = id;
    chunks.keySet().retainAll(List.of(snapshot.id()));
  }

  void writeChunk(long id, int number, Bytes data) {
    List<Bytes> stored = chunks.computeIfAbsent(id, _ -> new ArrayList<>());
    require(upload == id && stored.size() == number);
    stored.add(data);
  }

  void completeSnapshot(StoredSnapshot whole, long itsEpoch) {
    require(upload == whole.id() && itsEpoch == epoch && !hasMoved);
    require(whole.index() >= snapshot.index() && whole.index() <= index);
    require(chunks.getOrDefault(upload, List.of()).size() == whole.chunks());
    snapshot = whole;
    isSnapshotDistrusted = false;
    upload = 0;
  }

  void distrustSnapshot() {
    isSnapshotDistrusted = snapshot.id() != 0;
    upload = 0;
  }

  Bytes readChunk(long id, int number) {
    List<Bytes> stored = chunks.getOrDefault(id, List.of());
    require(number < stored.size());
    return stored.get(number);
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw new JournalException("the snapshot has been aborted or replaced");
    }
  }
}
