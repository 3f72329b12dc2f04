// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static io.cairn.conformancetests.protocol.Requests.op;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.Compare.CompareResult;
import io.cairn.apiprotos.etcdserverpb.Compare.CompareTarget;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.ResponseOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.apiprotos.mvccpb.Event;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.report.TestsRule;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends random sequences of requests, and compares each response with the result from {@link
 * NaiveStore}.
 */
@ProtocolRules
@ExclusiveStore
final class HistoryRules {
  private static final int KEYS = 12;

  /**
   * Generates random requests. They use only a few keys, so that the requests affect each other.
   */
  private record Draw(SplittableRandom random, Client client) {
    boolean chance(int percent) {
      return random.nextInt(100) < percent;
    }

    ByteString key() {
      return client.key("k" + (char) ('a' + random.nextInt(KEYS)));
    }

    ByteString end() {
      return switch (random.nextInt(3)) {
        case 0 -> ByteString.EMPTY;
        case 1 -> Requests.endOf(client.prefix());
        default -> key();
      };
    }

    String value() {
      return "v" + random.nextInt(4);
    }

    /** Generates a random request. Transactions are nested at most {@code depth} levels deep. */
    RequestOp request(int depth, NaiveStore store) {
      int kind = random.nextInt(100);
      if (kind < 35) {
        return op(Requests.put(key(), value()).setPrevKv(chance(30)));
      }
      if (kind < 50) {
        return op(
            DeleteRangeRequest.newBuilder().setKey(key()).setRangeEnd(end()).setPrevKv(chance(50)));
      }
      if (kind < 75 || depth == 0) {
        return op(range(store));
      }
      return op(txn(depth, store));
    }

    private RangeRequest.Builder range(NaiveStore store) {
      RangeRequest.Builder range =
          Requests.range(key(), end())
              .setLimit(chance(30) ? random.nextInt(5) : 0)
              .setCountOnly(chance(10))
              .setKeysOnly(chance(10))
              // Use serializable reads only if there is a single member. With several members, the
              // read could return stale data.
              .setSerializable(client.members() == 1 && chance(30));
      if (chance(20)) {
        range.setSortOrder(RangeRequest.SortOrder.DESCEND);
      }
      if (chance(30)) {
        range.setRevision(Math.max(store.first(), store.revision() - random.nextInt(60)));
      }
      if (chance(15)) {
        range.setMinModRevision(Math.max(0, store.revision() - random.nextInt(40)));
      }
      if (chance(15)) {
        range.setMaxCreateRevision(Math.max(0, store.revision() - random.nextInt(40)));
      }
      return range;
    }

    /**
     * Generates a random transaction. A branch never mixes puts and deletes, so that no key is
     * written twice. A branch is equally likely to use puts or deletes.
     */
    private TxnRequest.Builder txn(int depth, NaiveStore store) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = random.nextInt(3); i > 0; i--) {
        txn.addCompare(compare(store));
      }
      branch(depth, store).forEach(txn::addSuccess);
      branch(depth, store).forEach(txn::addFailure);
      if (txn.getSuccessCount() + txn.getFailureCount() == 0) {
        // Never send an empty transaction. It counts as a serializable read, so its result may be
        // stale.
        txn.addSuccess(op(Requests.range(key()))).addFailure(op(Requests.range(key())));
      }
      return txn;
    }

    private List<RequestOp> branch(int depth, NaiveStore store) {
      List<RequestOp> branch = new ArrayList<>();
      boolean puts = chance(50);
      int first = random.nextInt(KEYS / 2);
      for (int i = random.nextInt(4); i > 0; i--) {
        RequestOp drawn = request(depth - 1, store);
        boolean isPut = drawn.hasRequestPut();
        if (isPut && puts) { // Consecutive keys are different.
          ByteString key = client.key("k" + (char) ('a' + first + i));
          drawn = op(drawn.getRequestPut().toBuilder().setKey(key));
        }
        if ((isPut && puts)
            || drawn.hasRequestRange()
            || (drawn.hasRequestDeleteRange() && !puts)) {
          branch.add(drawn);
        }
      }
      if (depth > 1 && branch.isEmpty() && chance(50)) {
        branch.add(op(txn(depth - 1, store)));
      }
      return branch;
    }

    private Compare compare(NaiveStore store) {
      Compare.Builder compare =
          Requests.compare(
              key(), CompareTarget.VERSION, CompareResult.forNumber(random.nextInt(4)));
      long about = store.revision() - random.nextInt(30);
      switch (random.nextInt(4)) {
        case 0 -> compare.setVersion(random.nextInt(4));
        case 1 -> compare.setTarget(CompareTarget.CREATE).setCreateRevision(about);
        case 2 -> compare.setTarget(CompareTarget.MOD).setModRevision(about);
        default -> compare.setTarget(CompareTarget.VALUE).setValue(Requests.bytes(value()));
      }
      return chance(20) ? compare.setRangeEnd(end()).build() : compare.build();
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  @TestsRule("HISTORY-1")
  @RuleText(
      "the results of a random history match a reference model, and a watcher sees every change")
  void responsesMatchTheModel(long seed, Client client) {
    int requests = Level.ofThisRun().pick(150, 1_000);
    Watchers watchers = client.watchers();
    NaiveStore model = new NaiveStore(client.revision());
    Draw draw = new Draw(new SplittableRandom(seed), client);
    var _ = watchers.begin(Requests.watchOf(client.prefix()));

    List<Event> received = new ArrayList<>();
    int events = 0;
    for (int i = 0; i < requests; i++) {
      RequestOp request = draw.request(2, model);
      List<NaiveStore.Result> expected = model.apply(request);
      Client through = i % 3 == 0 ? client.elsewhere() : client;
      List<NaiveStore.Result> actual = send(through, request, model);
      assertThat(actual).as("response %d, to %s", i, request).isEqualTo(expected);
      if (i % 50 == 0) {
        received.addAll(watchers.events(model.events().size() - events));
        events = model.events().size();
      }
    }
    received.addAll(watchers.events(model.events().size() - events));

    assertThat(received).isEqualTo(model.events());
  }

  /**
   * Sends a request, checks the response's revision against the model, and returns the rest of the
   * response.
   */
  private static List<NaiveStore.Result> send(Client client, RequestOp request, NaiveStore model) {
    List<NaiveStore.Result> results = new ArrayList<>();
    switch (request.getRequestCase()) {
      case REQUEST_PUT -> {
        var response = client.put(request.getRequestPut().toBuilder());
        assertThat(response.getHeader().getRevision()).isEqualTo(model.revision());
        add(ResponseOp.newBuilder().setResponsePut(response).build(), results);
      }
      case REQUEST_DELETE_RANGE -> {
        var response = client.delete(request.getRequestDeleteRange().toBuilder());
        assertThat(response.getHeader().getRevision()).isEqualTo(model.revision());
        add(ResponseOp.newBuilder().setResponseDeleteRange(response).build(), results);
      }
      case REQUEST_RANGE -> {
        RangeResponse response = client.range(request.getRequestRange().toBuilder());
        assertThat(response.getHeader().getRevision()).isEqualTo(model.revision());
        add(ResponseOp.newBuilder().setResponseRange(response).build(), results);
      }
      case REQUEST_TXN -> {
        TxnResponse response = client.txn(request.getRequestTxn().toBuilder());
        assertThat(response.getHeader().getRevision()).isEqualTo(model.revision());
        add(ResponseOp.newBuilder().setResponseTxn(response).build(), results);
      }
      case REQUEST_NOT_SET -> throw new IllegalArgumentException("no request");
    }
    return results;
  }

  private static void add(ResponseOp response, List<NaiveStore.Result> results) {
    switch (response.getResponseCase()) {
      case RESPONSE_PUT -> {
        var put = response.getResponsePut();
        results.add(NaiveStore.Result.of(put.hasPrevKv() ? List.of(put.getPrevKv()) : List.of()));
      }
      case RESPONSE_DELETE_RANGE -> {
        var delete = response.getResponseDeleteRange();
        List<KeyValue> gone = delete.getPrevKvsList();
        results.add(new NaiveStore.Result(gone, delete.getDeleted(), false, true));
      }
      case RESPONSE_RANGE -> {
        var range = response.getResponseRange();
        results.add(
            new NaiveStore.Result(range.getKvsList(), range.getCount(), range.getMore(), true));
      }
      case RESPONSE_TXN -> {
        var txn = response.getResponseTxn();
        results.add(new NaiveStore.Result(List.of(), 0, false, txn.getSucceeded()));
        txn.getResponsesList().forEach(each -> add(each, results));
      }
      case RESPONSE_NOT_SET -> throw new AssertionError("a response without content");
    }
  }

  @Test
  @TestsRule("HISTORY-2")
  @RuleText("every revision of a long history can be read unchanged")
  void everyRevisionReadsAsItWas(Client client) {
    int writes = Level.ofThisRun().pick(80, 1_000);
    NaiveStore model = new NaiveStore(client.revision());
    Draw draw = new Draw(new SplittableRandom(writes), client);
    long first = model.revision();
    for (int i = 0; i < writes; i++) {
      RequestOp put = op(Requests.put(draw.key(), "v" + i));
      RequestOp request = i % 5 == 4 ? op(Requests.delete(draw.key())) : put;
      List<NaiveStore.Result> expected = model.apply(request);
      assertThat(send(client, request, model)).isEqualTo(expected);
    }

    for (long revision = first; revision <= model.revision(); revision++) {
      RangeRequest.Builder range = Requests.rangeOf(client.prefix()).setRevision(revision);
      assertThat(client.range(range).getKvsList())
          .as("revision %d", revision)
          .isEqualTo(model.apply(op(range)).getFirst().kvs());
    }
  }

  @Test
  @TestsRule("HISTORY-3")
  @RuleText(
      "each pair of options of a put, a deletion or a range has the same effect alone and anywhere"
          + " in a transaction")
  void pairsOfOptionsWorkInEveryPlace(Client client) {
    long lease = client.lease(600);
    NaiveStore model = new NaiveStore(client.revision());
    Consumer<RequestOp> check =
        request -> {
          List<NaiveStore.Result> expected = model.apply(request);
          assertThat(send(client, request, model))
              .as("the response to %s", request)
              .isEqualTo(expected);
        };
    "cadbeda"
        .chars()
        .forEach(name ->
            check.accept(op(Requests.put(client.key("k" + (char) name), "v" + name * 3 % 5))));
    long middle = model.first() + 4;
    ByteString key = client.key("kb");
    List<Consumer<RangeRequest.Builder>> ofRanges =
        List.of(
            range -> range.setLimit(2),
            range -> range.setRevision(middle),
            range -> range.setKeysOnly(true),
            range -> range.setCountOnly(true),
            range -> range.setSortOrder(RangeRequest.SortOrder.DESCEND),
            range ->
                range
                    .setSortOrder(RangeRequest.SortOrder.ASCEND)
                    .setSortTarget(RangeRequest.SortTarget.MOD),
            range ->
                range
                    .setSortOrder(RangeRequest.SortOrder.DESCEND)
                    .setSortTarget(RangeRequest.SortTarget.CREATE),
            range -> range.setMinModRevision(middle),
            range -> range.setMaxModRevision(middle),
            range -> range.setMinCreateRevision(middle),
            range -> range.setMaxCreateRevision(middle));
    long otherLease = client.lease(600);
    List<Consumer<PutRequest.Builder>> ofPuts =
        List.of(
            put -> put.setPrevKv(true),
            put -> put.setLease(otherLease),
            put -> put.setIgnoreValue(true).clearValue(),
            put -> put.setIgnoreLease(true).clearLease());
    List<Consumer<DeleteRangeRequest.Builder>> ofDeletions =
        List.of(delete -> delete.setPrevKv(true), delete -> delete.setRangeEnd(client.key("kd")));

    pairs(() -> Requests.rangeOf(client.prefix()), ofRanges)
        .flatMap(range -> places(op(range), client))
        .forEach(check);
    Stream.concat(
            pairs(() -> Requests.put(key, "new"), ofPuts).map(Requests::op),
            pairs(() -> Requests.delete(key), ofDeletions).map(Requests::op))
        .flatMap(write -> places(write, client))
        .forEach(write -> {
          check.accept(
              op(
                  TxnRequest.newBuilder()
                      .addSuccess(op(Requests.put(key, "old").setLease(lease)))
                      .addSuccess(op(Requests.put(client.key("kc"), "old")))));
          check.accept(write);
          check.accept(op(Requests.rangeOf(client.prefix())));
        });
  }

  /** Returns a request for each option, and for each pair of them. */
  private static <B> Stream<B> pairs(Supplier<B> plain, List<Consumer<B>> options) {
    List<B> requests = new ArrayList<>();
    for (int i = 0; i < options.size(); i++) {
      for (Consumer<B> second : options.subList(i, options.size())) {
        requests.add(plain.get());
        options.get(i).andThen(second).accept(requests.getLast());
      }
    }
    return requests.stream();
  }

  /** Returns a request alone, in each branch of a transaction, and in a nested one. */
  private static Stream<RequestOp> places(RequestOp request, Client client) {
    RequestOp onFailure =
        op(
            TxnRequest.newBuilder()
                .addCompare(
                    Requests.compare(
                            client.key("absent"), CompareTarget.VERSION, CompareResult.EQUAL)
                        .setVersion(1))
                .addFailure(request));
    return Stream.of(
        request,
        op(TxnRequest.newBuilder().addSuccess(request)),
        onFailure,
        op(TxnRequest.newBuilder().addSuccess(onFailure)));
  }
}
