// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.flood;

import static io.cairn.endtoend.flood.Wire.ascii;
import static io.cairn.endtoend.flood.Wire.call;
import static io.cairn.endtoend.flood.Wire.calls;
import static io.cairn.endtoend.flood.Wire.frame;
import static io.cairn.endtoend.flood.Wire.join;
import static io.cairn.endtoend.flood.Wire.message;
import static io.cairn.endtoend.flood.Wire.repeat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.AuthRoleAddRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.v3electionpb.LeaderRequest;
import io.cairn.apiprotos.v3lockpb.LockRequest;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One way to make a member hold memory. Without limits, each flood at scale 1 would exhaust the
 * heap of the smallest memory budget.
 *
 * @param connections the number of connections at each scale
 * @param reads whether the client reads responses
 * @param script the bytes that each connection sends at each scale
 */
record Flood(
    String name,
    IntFunction<Integer> connections,
    boolean reads,
    IntFunction<Stream<byte[]>> script) {
  /** The key of a value that is just below the size at which responses must wait for memory. */
  static final ByteString MEDIUM_KEY = ByteString.copyFromUtf8("medium");

  /** The prefix of the keys that the well-behaved client writes. */
  static final String WRITTEN = "written/";

  /** A lock that is held, and an election whose leader has proclaimed a large value. */
  static final ByteString LOCK = ByteString.copyFromUtf8("lock");

  static final ByteString ELECTION = ByteString.copyFromUtf8("election");

  /** The lease of all waiting contenders. */
  static final long WAITING_LEASE = 2;

  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String WATCH = "etcdserverpb.Watch/Watch";

  /** The floods whose memory is released when their connections close. */
  static final List<Flood> TRANSIENT =
      List.of(
          manyConnections("idle connections", 1_500, () -> Stream.of(Wire.preface(true))),
          manyConnections(
              "unfinished HTTP/1.1 headers",
              440,
              ascii("GET /health HTTP/1.1\r\nHost: x\r\n" + "a:b\r\n".repeat(12_000))),
          manyConnections(
              "unfinished HTTP/1.1 bodies",
              3_000,
              join(post("/v3/kv/put", 65_000), ascii("{\"key\":\"" + "a".repeat(64_000)))),
          manyConnections("JSON transactions of empty operations", 8, jsonTxn(600_000)),
          manyConnections("longest JSON transaction", 1, jsonTxn(1_300_000)),
          longConnection("unread WebSocket pongs", false, Flood::webSocketPings),
          longConnection(
              "unread pipelined responses",
              false,
              scale ->
                  Collections.nCopies(
                      200 * scale,
                      ascii("GET /kv/medium HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(1_000)))
                      .stream()),
          manyConnections(
              "unfinished HTTP/2 headers",
              1_500,
              join(
                  Wire.preface(true),
                  frame(Wire.HEADERS, 0, 1, new byte[0]),
                  repeat(frame(Wire.CONTINUATION, 0, 1, new byte[Wire.FRAME_BYTES]), 7))),
          manyConnections(
              "unread acknowledgements",
              300,
              join(Wire.preface(true), repeat(frame(Wire.SETTINGS, 0, 0, new byte[0]), 20_000))),
          longConnection(
              "calls that send nothing",
              true,
              scale -> calls(570_000 * scale, true, id -> Wire.headers(id, PUT))),
          manyConnections(
              "calls that send nothing, on many connections",
              300,
              () -> calls(1_000, true, id -> Wire.headers(id, PUT))),
          manyConnections(
              "unfinished messages",
              60,
              () -> calls(50, true, call(PUT, unfinished(64_000, 60_000), false))),
          manyConnections(
              "unfinished large messages",
              60,
              () -> calls(50, true, call(PUT, unfinished(1_000_000, 60_000), false))),
          manyConnections(
              "requests without an end",
              60,
              () -> calls(20, true, call("etcdserverpb.KV/Txn", message(nestedTxn(20)), false))),
          longConnection(
              "cancelled nested transactions",
              true,
              scale ->
                  calls(
                      200 * scale,
                      true,
                      cancelled(call("etcdserverpb.KV/Txn", message(nestedTxn(20)), true)))),
          manyConnections(
              "unread responses",
              30,
              () ->
                  calls(
                      100,
                      false,
                      call(
                          "etcdserverpb.KV/Range",
                          message(
                              RangeRequest.newBuilder().setKey(MEDIUM_KEY).build().toByteArray()),
                          true))),
          longConnection(
              "watchers of long keys",
              true,
              scale -> calls(2_900 * scale, true, call(WATCH, watcher("k".repeat(60_000)), false))),
          longConnection(
              "watchers of short keys",
              true,
              scale -> calls(150 * scale, true, call(WATCH, repeat(watcher("key"), 3_000), false))),
          longConnection(
              "watch streams whose events are not read",
              false,
              scale ->
                  calls(
                      3_000 * scale,
                      false,
                      call(WATCH, repeat(watcher(WRITTEN + "0"), 40), false))),
          longConnection(
              "waiting locks",
              true,
              scale ->
                  calls(
                      30_000 * scale,
                      true,
                      call(
                          "v3lockpb.Lock/Lock",
                          message(
                              LockRequest.newBuilder()
                                  .setName(LOCK)
                                  .setLease(WAITING_LEASE)
                                  .build()
                                  .toByteArray()),
                          true))),
          longConnection(
              "observers that do not read",
              false,
              scale ->
                  calls(
                      300 * scale,
                      false,
                      call(
                          "v3electionpb.Election/Observe",
                          message(
                              LeaderRequest.newBuilder().setName(ELECTION).build().toByteArray()),
                          true))));

  /** The floods that leave replicated state on the heap. */
  static final List<Flood> LASTING =
      List.of(
          longConnection(
              "leases",
              true,
              scale ->
                  calls(
                      250_000 * scale,
                      true,
                      call(
                          "etcdserverpb.Lease/LeaseGrant",
                          message(
                              LeaseGrantRequest.newBuilder().setTTL(86_400).build().toByteArray()),
                          true))),
          longConnection(
              "roles",
              true,
              scale ->
                  calls(
                      3_000 * scale,
                      true,
                      id ->
                          call(
                                  "etcdserverpb.Auth/RoleAdd",
                                  message(
                                      AuthRoleAddRequest.newBuilder()
                                          .setName("%050000d".formatted(id))
                                          .build()
                                          .toByteArray()),
                                  true)
                              .on(id))));

  /** Sends the flood. The connections stay open until the caller closes them. */
  void send(RawConnections sockets, int scale) throws IOException {
    sockets.send(connections.apply(scale), reads, () -> script.apply(scale));
  }

  @Override
  public String toString() {
    return name;
  }

  private static Flood manyConnections(String name, int count, byte[] bytes) {
    return manyConnections(name, count, () -> Stream.of(bytes));
  }

  private static Flood manyConnections(String name, int count, Supplier<Stream<byte[]>> script) {
    return new Flood(name, scale -> count * scale, false, _ -> script.get());
  }

  private static Flood longConnection(
      String name, boolean reads, IntFunction<Stream<byte[]>> script) {
    return new Flood(name, _ -> 1, reads, script);
  }

  private static byte[] post(String path, int length) {
    return ascii(
        "POST %s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n".formatted(path, length));
  }

  private static byte[] jsonTxn(int operations) {
    byte[] body = ascii("{\"success\":[{}" + ",{}".repeat(operations - 1) + "]}");
    return join(post("/v3/kv/txn", body.length), body);
  }

  private static Stream<byte[]> webSocketPings(int scale) {
    String upgrade =
        """
        GET /v3/watch HTTP/1.1
        Host: x
        Upgrade: websocket
        Connection: Upgrade
        Sec-WebSocket-Version: 13
        Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==

        """
            .replace("\n", "\r\n");
    // A masked ping with a mask of zeros and 125 bytes of payload.
    byte[] ping = join(new byte[] {(byte) 0x89, (byte) (0x80 | 125)}, new byte[4 + 125]);
    return Stream.concat(
        Stream.of(ascii(upgrade)), Collections.nCopies(3_000 * scale, repeat(ping, 500)).stream());
  }

  /** The first {@code sent} bytes of a message of {@code length} bytes. */
  private static byte[] unfinished(int length, int sent) {
    return Arrays.copyOf(message(new byte[length]), sent);
  }

  /** A valid transaction with {@code width} cubed operations. */
  private static byte[] nestedTxn(int width) {
    RequestOp operation =
        RequestOp.newBuilder()
            .setRequestRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("x")))
            .build();
    for (int level = 0; level < 3; level++) {
      TxnRequest txn =
          TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(width, operation)).build();
      operation = RequestOp.newBuilder().setRequestTxn(txn).build();
    }
    return operation.getRequestTxn().toByteArray();
  }

  private static Wire.Call cancelled(Wire.Call call) {
    return stream -> join(call.on(stream), frame(Wire.RST_STREAM, 0, stream, new byte[4]));
  }

  private static byte[] watcher(String key) {
    return message(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
            .build()
            .toByteArray());
  }
}
