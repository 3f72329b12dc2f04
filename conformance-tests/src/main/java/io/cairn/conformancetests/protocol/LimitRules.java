// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static io.cairn.conformancetests.protocol.Refusals.assertRefused;
import static io.cairn.conformancetests.protocol.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.PutResponse;
import io.cairn.conformancetests.report.TestsRule;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The rules for requests of unusual size or form. The tests assume that the server has the default
 * size limits.
 */
@ProtocolRules
final class LimitRules {
  /** The size of the largest request that is accepted into the log, including its envelope. */
  private static final int REQUEST_BYTES_MAX = 1_572_864;

  /** The largest message that a server reads. */
  private static final int MESSAGE_BYTES_MAX = REQUEST_BYTES_MAX + 524_288;

  /**
   * A request is wrapped in an envelope before it is logged. This is the envelope's size for a
   * large put, excluding the request ID.
   */
  private static final int ENVELOPE_BYTES = 8;

  /**
   * The maximum encoded size of a request ID. On most members, the ID is a varint of nine or ten
   * bytes.
   */
  private static final int ID_BYTES_MAX = 10;

  /**
   * With authentication enabled, a request's envelope also holds the user name and the auth
   * revision. The tests allow this many bytes for those fields.
   */
  private static final int IDENTITY_BYTES_MAX = 256;

  /**
   * Returns the minimum encoded size of this member's request IDs. A request ID begins with the low
   * 16 bits of the member ID. With probability 1/256, the request ID therefore begins with a zero
   * byte, which makes its varint encoding shorter.
   */
  static int idBytesMin(long memberId) {
    return Math.min(ID_BYTES_MAX - 1, CodedOutputStream.computeUInt64SizeNoTag(memberId << 48));
  }

  private static PutRequest sized(Client client, int bytes) {
    PutRequest.Builder request = PutRequest.newBuilder().setKey(client.key("a"));
    int overhead = request.build().getSerializedSize() + 4; // Tag and length of the value.
    PutRequest sized = request.setValue(ByteString.copyFrom(new byte[bytes - overhead])).build();
    assertThat(sized.getSerializedSize()).isEqualTo(bytes);
    return sized;
  }

  @Test
  @TestsRule("LIMIT-1")
  @RuleText("a request of 1.5 MiB with its envelope is stored; one byte more is refused")
  void requestsHaveALimit(Client client) throws Exception {
    int identity = client.authenticates() ? IDENTITY_BYTES_MAX : 0;
    PutRequest largest =
        sized(client, REQUEST_BYTES_MAX - ENVELOPE_BYTES - ID_BYTES_MAX - identity);

    long member = client.endpoint().kv().put(largest).getHeader().getMemberId();
    PutRequest tooLarge =
        sized(client, REQUEST_BYTES_MAX - ENVELOPE_BYTES - idBytesMin(member) + 1);
    assertRefused(
        Code.INVALID_ARGUMENT,
        "etcdserver: request is too large",
        () -> client.endpoint().kv().put(tooLarge));

    assertThat(client.get(client.key("a")).orElseThrow().getValue()).isEqualTo(largest.getValue());
    assertThat(client.get(client.key("a")).orElseThrow().getVersion()).isEqualTo(1);
  }

  @Test
  @TestsRule("LIMIT-2")
  @RuleText("a message above 2 MiB is refused without being read")
  void messagesHaveALimit(Client client) throws Exception {
    PutRequest request = sized(client, MESSAGE_BYTES_MAX + 1);

    assertRefused(
        Code.RESOURCE_EXHAUSTED,
        "grpc: received message larger than max (%d vs. %d)"
            .formatted(MESSAGE_BYTES_MAX + 1, MESSAGE_BYTES_MAX),
        () -> client.endpoint().kv().put(request));
    assertThat(client.get(client.key("a"))).isEmpty();
  }

  @Test
  @TestsRule("LIMIT-3")
  @RuleText("responses may be larger than requests")
  void responsesMayBeLarge(Client client) {
    List<ByteString> keys = Requests.keys(client.prefix(), 5);
    ByteString value = ByteString.copyFrom(new byte[1_000_000]);
    keys.forEach(key -> client.put(Requests.put(key, "").setValue(value)));

    assertThat(client.all().getKvsList())
        .hasSize(5)
        .allSatisfy(kv -> assertThat(kv.getValue()).isEqualTo(value));
  }

  @Test
  @TestsRule("FORM-1")
  @RuleText("unknown fields are ignored")
  void unknownFieldsArePassedOver(Client client) throws Exception {
    ByteString key = client.key("a");
    ByteString request =
        Requests.put(key, "1")
            .build()
            .toByteString()
            .concat(ByteString.fromHex("ba3e03616263")) // Field 999, three bytes.
            .concat(ByteString.fromHex("c03e05")); // Field 1000, a number.

    byte[] response = client.endpoint().call("etcdserverpb.KV/Put", request.toByteArray());

    assertThat(PutResponse.parseFrom(response).getHeader().getRevision()).isPositive();
    assertThat(client.get(key).orElseThrow().getValue()).isEqualTo(Requests.bytes("1"));
  }

  @Test
  @TestsRule("FORM-2")
  @RuleText("malformed messages are refused as INTERNAL, and the connection stays usable")
  void malformedBytesAreRefused(Client client) throws Exception {
    byte[] endsTooEarly = {0x0a, 0x7f, 'k'};

    Status status = refusal(() -> client.endpoint().call("etcdserverpb.KV/Put", endsTooEarly));

    assertThat(status.getCode()).isEqualTo(Code.INTERNAL);
    assertThat(client.put(client.key("a"), "1").getHeader().getRevision()).isPositive();
  }

  @Test
  @TestsRule("FORM-3")
  @RuleText("unknown services and methods are refused, and the error names them")
  void unknownMethodsAreRefusedByName(Client client) throws Exception {
    assertRefused(
        Code.UNIMPLEMENTED,
        "unknown service etcdserverpb.Nothing",
        () -> client.endpoint().call("etcdserverpb.Nothing/Put", new byte[0]));
    assertRefused(
        Code.UNIMPLEMENTED,
        "unknown method Nothing for service etcdserverpb.KV",
        () -> client.endpoint().call("etcdserverpb.KV/Nothing", new byte[0]));
  }

  @Test
  @TestsRule("FORM-4")
  @RuleText("the standard health service reports SERVING")
  void healthIsReported(Client client) throws Exception {
    byte[] serving = {0x08, 0x01};

    assertThat(client.endpoint().call("grpc.health.v1.Health/Check", new byte[0]))
        .isEqualTo(serving);
    assertRefused(
        Code.NOT_FOUND,
        "unknown service",
        () -> client.endpoint().call("grpc.health.v1.Health/Check", new byte[] {0x0a, 1, 'x'}));
  }

  @Test
  @TestsRule("FORM-5")
  @RuleText("a call that requires a leader is served if there is one")
  void leaderMayBeDemanded(Client client) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    metadata.put(Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER), "3.7");
    metadata.put(Metadata.Key.of("x-unknown", Metadata.ASCII_STRING_MARSHALLER), "1");

    PutResponse response =
        client
            .endpoint()
            .kv()
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
            .put(Requests.put(client.key("a"), "1").build());

    assertThat(response.getHeader().getRevision()).isPositive();
  }
}
