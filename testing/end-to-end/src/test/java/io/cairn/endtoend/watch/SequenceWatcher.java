// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Watches all keys, and checks that no revision is missing, repeated or out of order. Events are
 * not retained, so a test can run thousands of these watchers.
 */
final class SequenceWatcher extends ClientCall.Listener<List<Long>> implements AutoCloseable {
  private static final MethodDescriptor<WatchRequest, List<Long>> WATCH =
      WatchGrpc.getWatchMethod().toBuilder(
              WatchGrpc.getWatchMethod().getRequestMarshaller(), new Revisions())
          .build();

  private final ManagedChannel channel;
  private final ClientCall<WatchRequest, List<Long>> call;
  private final long first;
  // Written by the connection's thread, read by the test's.
  private volatile long next;
  private volatile @Nullable String fault;

  /**
   * Watches from revision {@code first}, and takes ownership of the channel. Reading starts only
   * when {@link #read} is called.
   */
  SequenceWatcher(ManagedChannel channel, long first) {
    this.channel = channel;
    this.first = first;
    this.next = first;
    this.call = channel.newCall(WATCH, CallOptions.DEFAULT);
    call.start(this, new Metadata());
    ByteString zero = ByteString.copyFrom(new byte[1]);
    call.sendMessage(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(zero)
                    .setRangeEnd(zero)
                    .setStartRevision(first))
            .build());
  }

  /** Starts reading events as fast as they arrive. */
  void read() {
    call.request(1);
  }

  /**
   * Returns whether every revision up to {@code last} has arrived. Fails if an error has been
   * detected.
   */
  boolean has(long last) {
    String found = fault;
    if (found != null) {
      throw new AssertionError("a watcher from revision " + first + ": " + found);
    }
    return next > last;
  }

  @Override
  public void onMessage(List<Long> revisions) {
    for (long revision : revisions) {
      if (revision != next && fault == null) {
        fault = "revision " + revision + " came where " + next + " was due";
      }
      next = revision + 1;
    }
    call.request(1);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (fault == null) {
      fault = "the stream has ended at revision " + next + ": " + status;
    }
  }

  @Override
  public void close() {
    var _ = channel.shutdownNow();
  }

  /** Reads the revisions of a response's events, and skips everything else. */
  private static final class Revisions implements MethodDescriptor.Marshaller<List<Long>> {
    private static final int EVENTS = 11;
    private static final int KEY_VALUE = 2;
    private static final int MOD_REVISION = 3;

    @Override
    public InputStream stream(List<Long> value) {
      throw new UnsupportedOperationException("a client sends no responses");
    }

    @Override
    public List<Long> parse(InputStream stream) {
      try {
        CodedInputStream in = CodedInputStream.newInstance(stream);
        in.setSizeLimit(Integer.MAX_VALUE);
        List<Long> revisions = new ArrayList<>();
        read(in, EVENTS, () -> read(in, KEY_VALUE, () -> revisions.add(modRevision(in))));
        return revisions;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private interface Reading {
      void run() throws IOException;
    }

    /** Runs {@code reading} on the content of each field whose number is {@code wanted}. */
    private static void read(CodedInputStream in, int wanted, Reading reading) throws IOException {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == wanted) {
          int outer = in.pushLimit(in.readRawVarint32());
          reading.run();
          in.popLimit(outer);
        } else {
          var _ = in.skipField(tag);
        }
      }
    }

    private static long modRevision(CodedInputStream in) throws IOException {
      long revision = 0;
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == MOD_REVISION) {
          revision = in.readInt64();
        } else {
          var _ = in.skipField(tag);
        }
      }
      return revision;
    }
  }
}
