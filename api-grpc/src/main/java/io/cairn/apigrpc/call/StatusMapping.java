// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.internal.EtcdError;
import io.cairn.spi.store.Reason;
import io.grpc.Status;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds every gRPC status that the server sends. Clients inspect the messages, so they match those
 * of etcd 3.7.
 */
public final class StatusMapping {

  private static final Map<Reason, Status> FIXED =
      EtcdError.ALL.stream()
          .collect(
              Collectors.toUnmodifiableMap(
                  EtcdError::reason,
                  error -> statusOf(error.code()).withDescription(error.text())));

  private StatusMapping() {}

  /** Returns the gRPC status for a request that the store refused with {@code reason}. */
  public static Status of(Reason reason) {
    return switch (reason) {
      case Reason.Compacted _ -> fixed(new Reason.Compacted(0));
      case Reason.Refused refused ->
          statusOf(refused.code()).withDescription("cairn: refused: " + refused.message());
      case Reason.NotBuiltIn missing ->
          Status.UNIMPLEMENTED.withDescription(
              "cairn: this distribution was built without '" + missing.feature() + "'");
      case Reason.Internal internal ->
          Status.INTERNAL.withDescription("cairn: internal error (" + internal.what() + ")");
      default -> fixed(reason);
    };
  }

  private static Status statusOf(Enum<?> code) {
    return Status.Code.valueOf(code.name()).toStatus();
  }

  private static Status fixed(Reason reason) {
    return Objects.requireNonNull(FIXED.get(reason));
  }

  /**
   * Returns the {@code cancel_reason} for a watcher that could not be created or has ended.
   *
   * <p>Access control errors are formatted like a gRPC status in Go. As in etcd, a refusal that has
   * no specific text is reported as "permission denied".
   */
  public static String watchCancelReason(Reason reason) {
    return switch (reason) {
      case Reason.Compacted _,
          Reason.WatchRangeEmpty _,
          Reason.WatchIdDuplicate _,
          Reason.ClientMemoryExhausted _ ->
          text(of(reason));
      case Reason.InvalidAuthToken _,
          Reason.AuthRevisionOld _,
          Reason.UserEmpty _,
          Reason.Refused _ ->
          printedByGo(of(reason));
      default -> printedByGo(of(new Reason.PermissionDenied()));
    };
  }

  private static String printedByGo(Status status) {
    // Spell the status code in camel case, as Go does.
    String code =
        Stream.of(status.getCode().name().split("_", -1))
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
    return "rpc error: code = " + code + " desc = " + text(status);
  }

  private static String text(Status status) {
    String description = status.getDescription();
    return description == null ? "" : description;
  }

  /**
   * The status of a watch stream that has failed. An internal error becomes {@code UNAVAILABLE}, so
   * that clients resume the watch.
   */
  public static Status ofBrokenWatch(Status status) {
    return status.getCode() == Status.Code.INTERNAL
        ? Status.UNAVAILABLE.withDescription(status.getDescription())
        : status;
  }

  /**
   * Returns the status for a watch response that cannot be finished: part of it has been sent, but
   * the remaining events cannot be read from the store.
   */
  public static Status watchInterrupted() {
    return Status.UNAVAILABLE.withDescription(
        "cairn: the events were compacted while they were being sent");
  }

  /**
   * Returns the error message for {@code reason} without the status code. {@code
   * StatusResponse.errors} uses this form.
   */
  public static String textOf(Reason reason) {
    return text(of(reason));
  }

  /**
   * Whether {@code reason} depends on a plugin, the member's state or the call's metadata, rather
   * than on the request. etcd checks such conditions before it calls a service, so the status code
   * is the same for all services.
   */
  public static boolean concernsEveryCall(Reason reason) {
    return reason instanceof Reason.NotSupportedForLearner
        || reason instanceof Reason.Refused
        || reason instanceof Reason.NoLeader
        || reason instanceof Reason.ClientMemoryExhausted;
  }

  /** Returns the status after which etcd's Go client repeats any request, at its next endpoint. */
  public static Status redirected() {
    return Status.DEADLINE_EXCEEDED.withDescription(
        "cairn: this member cannot serve, and has not executed the request");
  }

  /** Returns the status after which etcd's Go client opens a stream again, at its next endpoint. */
  public static Status streamRedirected() {
    return Status.UNAVAILABLE.withDescription(redirected().getDescription());
  }

  /** Returns the status for an error that has no specific code in etcd. */
  static Status unknown(@Nullable String text) {
    return Status.UNKNOWN.withDescription(text);
  }

  /** Returns the status for a request that cannot be decoded as the method's request type. */
  static Status malformed(String what) {
    return Status.INTERNAL.withDescription("grpc: error unmarshalling request: " + what);
  }

  /** Returns the status for a request message that exceeds the size limit. */
  public static Status messageTooLarge(long bytes, long bytesMax) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: received message larger than max (" + bytes + " vs. " + bytesMax + ")");
  }

  /** Returns the status for a request message that exceeds the size limit after decompression. */
  public static Status inflatedMessageTooLarge(int bytesMax) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: received message after decompression larger than max " + bytesMax);
  }

  /** Returns the status for a response that is too large for a gRPC message. */
  public static Status replyTooLarge(long bytes) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: trying to send message larger than max ("
            + bytes
            + " vs. "
            + Integer.MAX_VALUE
            + ")");
  }

  /** The status for a call that needs one request but ended without a request. */
  public static Status noRequest() {
    return Status.INTERNAL.withDescription("the call ended without a request");
  }

  /** The status for a call that needs one request but received a second request. */
  public static Status moreThanOneRequest() {
    return Status.INTERNAL.withDescription("the call has more than one request");
  }

  /** Returns the status for a call to an unknown service. */
  static Status unknownService(String service) {
    return Status.UNIMPLEMENTED.withDescription("unknown service " + service);
  }

  /** Returns the status for a call to a method that the service does not have. */
  static Status unknownMethod(String service, String method) {
    return Status.UNIMPLEMENTED.withDescription(
        "unknown method " + method + " for service " + service);
  }

  /** The status for a path that does not consist of a service name and a method name. */
  static Status malformedMethodName(String path) {
    return Status.UNIMPLEMENTED.withDescription("malformed method name: \"" + path + "\"");
  }

  /** Returns the status for a request that does not have a gRPC content type. */
  static Status invalidContentType(String type) {
    return Status.INVALID_ARGUMENT.withDescription(
        "invalid gRPC request content-type \"" + type + "\"");
  }

  /** Returns the status for a call whose HTTP method is not POST. */
  static Status invalidHttpMethod(String method) {
    return Status.INTERNAL.withDescription(
        "a gRPC request needs the method POST, not \"" + method + "\"");
  }

  /** Returns the status for a malformed {@code grpc-timeout} header. */
  static Status malformedTimeout(String text) {
    return Status.INTERNAL.withDescription("malformed grpc-timeout: \"" + text + "\"");
  }

  /** Returns the status for a call that uses a compression format other than gzip. */
  static Status unknownEncoding(String name) {
    return Status.UNIMPLEMENTED.withDescription(
        "grpc: Decompressor is not installed for grpc-encoding \"" + name + "\"");
  }

  /** The status for a message whose first byte is not valid for the call's encoding. */
  static Status unknownMessageFormat(int format) {
    return Status.INTERNAL.withDescription("grpc: received unexpected payload format " + format);
  }

  /** Returns the status for a health check of an unknown service. */
  public static Status unknownHealthService() {
    return Status.NOT_FOUND.withDescription("unknown service");
  }
}
