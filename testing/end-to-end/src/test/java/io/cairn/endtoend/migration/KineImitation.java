// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.migration;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveRequest;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.ResponseHeader;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.wrong.Fault;
import io.grpc.Status;
import java.util.concurrent.atomic.LongAdder;

/**
 * Makes the reads of an etcd look like those of kine on PostgreSQL, of which there is no package.
 */
public final class KineImitation implements Fault {
  /** The versions of kine whose reads differ. */
  public enum Version {
    /** Like {@link #OLD}, but refuses a list without values. */
    OLDEST,
    /** A list has values and omits its start key, and a read takes {@code _} for any character. */
    OLD,
    CURRENT
  }

  private final GrpcClient etcd;
  private final Version version;
  private final LongAdder scanned = new LongAdder();

  public KineImitation(GrpcClient etcd, Version version) {
    this.etcd = etcd;
    this.version = version;
  }

  /** kine scans a range to its end for a page, and again to count what the page has left out. */
  long scannedRows() {
    return scanned.sum();
  }

  @Override
  public Message answer(Message request, Right right) {
    if (request instanceof MemberListRequest || request instanceof StatusRequest) {
      return right.ask(request);
    }
    if (!(request instanceof RangeRequest range)) {
      throw Status.UNKNOWN.withDescription("not supported").asRuntimeException();
    }
    if (range.getSerializable()
        || (range.getKeysOnly() && version == Version.OLDEST)
        || range.getSortOrderValue() != 0
        || range.getSortTargetValue() != 0
        || (range.getRangeEnd().isEmpty() && range.getLimit() > 1)) {
      throw Status.UNIMPLEMENTED.asRuntimeException();
    }
    if (!isText(range.getKey()) || !isText(range.getRangeEnd())) {
      throw Status.UNKNOWN.withDescription("invalid byte sequence").asRuntimeException();
    }
    RangeRequest.Builder forwarded = range.toBuilder();
    if (version != Version.CURRENT) {
      forwarded.setKeysOnly(false);
      forwarded.setKey(
          range.getRangeEnd().isEmpty()
              ? ByteString.copyFromUtf8(range.getKey().toStringUtf8().replace('_', '-'))
              : range.getKey().concat(ByteString.copyFromUtf8("\0")));
    }
    RangeResponse.Builder response = ((RangeResponse) right.ask(forwarded.build())).toBuilder();
    scanned.add(response.getCount() * (response.getMore() ? 2 : 1));
    response.getKvsBuilderList().forEach(kv -> kv.setVersion(0).setLease(ttl(kv.getLease())));
    return response
        .setHeader(ResponseHeader.newBuilder().setRevision(response.getHeader().getRevision()))
        .build();
  }

  private long ttl(long lease) {
    return lease == 0
        ? 0
        : etcd.lease()
            .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
            .getGrantedTTL();
  }

  private static boolean isText(ByteString key) {
    return key.isValidUtf8() && !key.toStringUtf8().contains("\0");
  }
}
