// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.http2.FrameClient.Frame;
import io.cairn.spi.store.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The input is what a client sends after the preface. The server must not fail or leak a buffer,
 * must close every stream once, and must deliver the same requests however the input is split.
 */
final class Http2FuzzTarget {
  private Http2FuzzTarget() {}

  private record Delivered(List<HeaderField> headers, Bytes body, List<String> events) {}

  static List<byte[]> seeds() {
    Random random = new Random(1);
    byte[] requests = Http2FuzzTest.conversation(Http2FuzzTest.bodies(random, 20), random);
    ByteArrayOutputStream control = new ByteArrayOutputStream();
    Stream.of(
            Frame.setting(Frames.INITIAL_WINDOW_SIZE, 100),
            Frame.of(Frames.SETTINGS, 1, 0),
            Frame.of(Frames.PING, 0, 0, 1, 2),
            Frame.headers(1, ":method", "POST", ":path", "/etcdserverpb.KV/Put"),
            Frame.data(1, new byte[9], false),
            Frame.of(Frames.WINDOW_UPDATE, 0, 0, 1000),
            Frame.of(Frames.RST_STREAM, 0, 1, 8),
            Frame.of(Frames.GOAWAY, 0, 0, 0, 0))
        .forEach(frame -> control.writeBytes(frame.encoded()));
    return List.of(
        Arrays.copyOfRange(requests, FrameClient.PREFACE.length, requests.length),
        control.toByteArray());
  }

  static void check(byte[] input) {
    int pieceBytes = 1 + Math.floorMod(Arrays.hashCode(input), 40);

    assertThat(serve(input, pieceBytes)).isEqualTo(serve(input, input.length));
  }

  private static List<Delivered> serve(byte[] input, int pieceBytes) {
    RecordingServer server = new RecordingServer();
    try (FrameClient client = server.connect()) {
      client.sendBytes(FrameClient.PREFACE);
      for (int at = 0; at < input.length; at += pieceBytes) {
        client.sendBytes(Arrays.copyOfRange(input, at, Math.min(input.length, at + pieceBytes)));
      }
      var _ = client.read(); // Fails if the server's own frames are malformed.
    }
    assertThat(server.failures).isEmpty();
    List<Delivered> delivered = new ArrayList<>();
    for (RecordingServer.Request request : server.requests) {
      List<String> events = request.events.stream().filter(e -> !e.equals("writable")).toList();
      assertThat(events).isIn(List.of("cancelled"), List.of("last", "cancelled"));
      delivered.add(new Delivered(request.headers, Bytes.of(request.body.toByteArray()), events));
    }
    return delivered;
  }
}
