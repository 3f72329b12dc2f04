// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.internal.EtcdError;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.grpc.Status;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes the errors of etcd and Cairn. As for every etcd client, their texts are protocol. */
final class Reasons {
  private static final String POLICY = "cairn: refused: ";
  private static final Pattern PRINTED_STATUS =
      Pattern.compile("rpc error: code = (\\w+) desc = (.*)", Pattern.DOTALL);

  /** etcd's proxy forwards no request above its limit. A member's limit for responses is 2 GiB. */
  private static final Pattern TOO_LARGE_TO_FORWARD =
      Pattern.compile("trying to send message larger than max \\(\\d+ vs\\. (?!2147483647)\\d+\\)");

  private static final Map<String, Reason> BY_TEXT =
      EtcdError.ALL.stream()
          .collect(Collectors.toUnmodifiableMap(EtcdError::text, EtcdError::reason));

  private Reasons() {}

  /** Returns null if the status is not recognizably the response of a member. */
  static @Nullable Reason find(Status status) {
    String text = Objects.requireNonNullElse(status.getDescription(), "");
    Reason known =
        switch (text) {
          // A starting etcd has no cluster version yet, and executes nothing.
          case "etcdserver: not capable" -> new Reason.NoLeader();
          // Older versions of etcd do not translate this error.
          case "auth: revision in header is old" -> new Reason.AuthRevisionOld();
          default -> BY_TEXT.get(text);
        };
    if (known != null) {
      return known;
    }
    if (text.startsWith(POLICY)) {
      return refused(status, text.substring(POLICY.length()));
    }
    if (TOO_LARGE_TO_FORWARD.matcher(text).lookingAt()) {
      return new Reason.RequestTooLarge();
    }
    // Only the lack of one of etcd's services shows that the endpoint is not a member.
    if (text.startsWith("unknown service cairn.")) {
      return new Reason.NotBuiltIn(text);
    }
    if (status.getCause() != null || text.contains("HTTP") || text.startsWith("unknown service")) {
      return null;
    }
    return switch (status.getCode()) {
      case INVALID_ARGUMENT, NOT_FOUND, PERMISSION_DENIED, FAILED_PRECONDITION ->
          refused(status, text);
      case UNAUTHENTICATED -> new Reason.InvalidAuthToken();
      case UNIMPLEMENTED -> new Reason.NotBuiltIn(text);
      case RESOURCE_EXHAUSTED ->
          text.startsWith("grpc: received message")
              ? new Reason.RequestTooLarge()
              : new Reason.Internal(text);
      case INTERNAL -> text.startsWith("cairn: ") ? new Reason.Internal(text) : null;
      default -> null;
    };
  }

  /**
   * Interprets the reason for cancelling a watcher, which is a bare text or a status as Go prints
   * it.
   */
  static Reason ofWatcher(String text) {
    Status status = Status.UNKNOWN.withDescription(text);
    Matcher printed = PRINTED_STATUS.matcher(text);
    if (printed.matches()) {
      for (Status.Code code : Status.Code.values()) {
        if (code.name().replace("_", "").equalsIgnoreCase(printed.group(1))) {
          status = code.toStatus().withDescription(printed.group(2));
        }
      }
    }
    return Objects.requireNonNullElse(find(status), refused(status, text));
  }

  private static Reason refused(Status status, String text) {
    Refusal code =
        Stream.of(Refusal.values())
            .filter(each -> each.name().equals(status.getCode().name()))
            .findFirst()
            .orElse(Refusal.INTERNAL);
    return new Reason.Refused(code, text);
  }
}
