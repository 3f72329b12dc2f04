// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.StoreException;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A backup that is downloaded at the reader's pace. Its fields belong to the loop. */
@OnLane("caller")
final class RemoteBackup implements BackupStream {
  private static final Rpc SNAPSHOT =
      Rpc.of("Maintenance/Snapshot", MethodDescriptor.MethodType.SERVER_STREAMING, true);

  private final Loop loop;
  private final StreamExchange<Chunk> stream;
  private @Nullable CompletableFuture<Chunk> asked;
  private boolean isDigestNext;

  RemoteBackup(Connection connection) {
    loop = connection.loop();
    stream = new StreamExchange<>(connection, SNAPSHOT, this::decode, chunk -> null, this::deliver);
    stream.start();
  }

  @Override
  public CompletionStage<Chunk> next() {
    CompletableFuture<Chunk> next = new CompletableFuture<>();
    boolean isQueued =
        loop.offer(() -> {
          asked = next;
          deliver();
        });
    return isQueued ? next : CompletableFuture.failedFuture(Failure.CLOSED.toException());
  }

  @Override
  public void close() {
    stream.close();
  }

  private Chunk decode(FieldReader response) {
    Chunk chunk = new Chunk(response.number(2), response.bytes(3), isDigestNext);
    isDigestNext = chunk.remainingBytes() == 0;
    return chunk;
  }

  private void deliver() {
    CompletableFuture<Chunk> next = asked;
    if (next == null || next.isDone()) {
      return;
    }
    try {
      Chunk chunk = stream.poll();
      if (chunk != null) {
        next.complete(chunk);
      }
    } catch (StoreException e) {
      next.completeExceptionally(e);
    }
  }
}
