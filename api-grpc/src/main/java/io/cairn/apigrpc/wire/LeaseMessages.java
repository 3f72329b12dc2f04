// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import io.cairn.apiprotos.etcdserverpb.LeaseGrantResponse;
import io.cairn.apiprotos.etcdserverpb.LeaseLeasesResponse;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseStatus;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.LeaseService.Granted;
import io.cairn.spi.store.LeaseService.KeptAlive;
import io.cairn.spi.store.LeaseService.Leases;
import io.cairn.spi.store.LeaseService.TimeToLive;
import io.cairn.spi.store.WireCursor;

/** Reads and writes the messages of etcd's Lease service. */
public final class LeaseMessages {

  private LeaseMessages() {}

  /** Reads a {@code LeaseRevokeRequest} and returns the lease ID. */
  public static Long revoke(Bytes message) {
    return GeneratedMessages.parse(LeaseRevokeRequest.parser(), message).getID();
  }

  /** Reads a {@code LeaseKeepAliveRequest} and returns the lease ID. */
  public static long keepAlive(Bytes message) {
    return new WireCursor(message).lastVarint(0x08, 0);
  }

  /** Writes a {@code LeaseKeepAliveResponse}. */
  public static Reply keptAlive(KeptAlive result) {
    Reply out = new Reply(80);
    out.number(3, result.ttlSeconds());
    out.number(2, result.id());
    Replies.header(out, result.header());
    return out;
  }

  /** Writes a {@code LeaseGrantResponse}. */
  public static Reply granted(Granted result) {
    return GeneratedMessages.reply(
        LeaseGrantResponse.newBuilder()
            .setHeader(GeneratedMessages.header(result.header()))
            .setID(result.id())
            .setTTL(result.ttlSeconds())
            .build());
  }

  /** Writes a {@code LeaseTimeToLiveResponse}. */
  public static Reply timeToLive(TimeToLive result) {
    Reply out = new Reply(80);
    result.keys().reversed().forEach(key -> out.presentBytes(5, key));
    out.number(4, result.grantedTtlSeconds());
    out.number(3, result.ttlSeconds());
    out.number(2, result.id());
    Replies.header(out, result.header());
    return out;
  }

  /** Writes a {@code LeaseLeasesResponse}. */
  public static Reply leases(Leases result) {
    LeaseLeasesResponse.Builder response =
        LeaseLeasesResponse.newBuilder().setHeader(GeneratedMessages.header(result.header()));
    result.ids().forEach(id -> response.addLeases(LeaseStatus.newBuilder().setID(id)));
    return GeneratedMessages.reply(response.build());
  }
}
