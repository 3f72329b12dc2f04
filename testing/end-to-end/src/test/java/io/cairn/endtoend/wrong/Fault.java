// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.wrong;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A single defect injected into an otherwise correct server. Any thread may call these methods. */
public interface Fault {
  /** Injects no defect. */
  Fault NONE = new Fault() {};

  /** Returns a fault that only changes the responses to unary requests. */
  static Fault answering(BiFunction<Message, Right, Message> responder) {
    return new Fault() {
      @Override
      public Message answer(Message request, Right right) {
        return responder.apply(request, right);
      }
    };
  }

  /** Returns the response to a unary request. */
  default Message answer(Message request, Right right) {
    return right.ask(request);
  }

  /** Replaces the token of a call of {@code method}, such as {@code etcdserverpb.KV/Put}. */
  default @Nullable String token(String method, @Nullable String presented) {
    return presented;
  }

  /** Replaces a request on a stream. */
  default Message asked(Message request) {
    return request;
  }

  /** Replaces a response on a stream, message by message. */
  default List<Message> responses(Message response) {
    return List.of(response);
  }

  /** Replaces the error with which a call fails. */
  default Throwable error(Throwable failure) {
    return failure;
  }

  /** Returns how the server treats a client that does not read its stream. */
  default SlowReader slowReader() {
    return SlowReader.WAITED_FOR;
  }

  /** How streams treat clients that do not read. */
  enum SlowReader {
    /** Only the slow client's stream waits. */
    WAITED_FOR,
    /** Messages that the client does not read are lost. */
    LOSES_MESSAGES,
    /** All streams wait for the slow client. */
    DELAYS_OTHERS
  }

  /** The correct server behind the proxy. */
  interface Right {
    /** Sends a request to the method that the client called. */
    Message ask(Message request);

    /** Returns access to the server's other methods. */
    Others others();
  }
}
