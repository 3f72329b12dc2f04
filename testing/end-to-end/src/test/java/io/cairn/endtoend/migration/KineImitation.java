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

/**
 * Makes the reads of an etcd look like those of kine on PostgreSQL, of which there is no package.
 *
 * @param excludesStart whether a list omits its start key, as in kine 0.13 but not in 0.16
 */
public record KineImitation(GrpcClient etcd, boolean excludesStart) implements Fault {
  @Override
  public Message answer(Message request, Right right) {
    if (request instanceof MemberListRequest || request instanceof StatusRequest) {
      return right.ask(request);
    }
    if (!(request instanceof RangeRequest range)) {
      throw Status.UNKNOWN.withDescription("not supported").asRuntimeException();
    }
    if (range.getSerializable()
        || range.getSortOrderValue() != 0
        || range.getSortTargetValue() != 0
        || (range.getRangeEnd().isEmpty() && range.getLimit() > 1)) {
      throw Status.UNIMPLEMENTED.asRuntimeException();
    }
    if (!isText(range.getKey()) || !isText(range.getRangeEnd())) {
      throw Status.UNKNOWN.withDescription("invalid byte sequence").asRuntimeException();
    }
    RangeRequest.Builder forwarded = range.toBuilder();
    if (excludesStart && !range.getRangeEnd().isEmpty()) {
      forwarded.setKey(range.getKey().concat(ByteString.copyFromUtf8("\0")));
    }
    RangeResponse.Builder response = ((RangeResponse) right.ask(forwarded.build())).toBuilder();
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
