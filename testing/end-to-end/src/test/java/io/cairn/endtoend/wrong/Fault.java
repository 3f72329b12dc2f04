// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.wrong;

import com.google.protobuf.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The error of a faulty server; everything else is correct. Calls come from any thread. */
interface Fault {
  /** A right server does nothing wrong. */
  Fault NONE = new Fault() {};

  /** Answers a request of a call with one answer. */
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

  /** What happens while a client does not read its stream. */
  default SlowReader slowReader() {
    return SlowReader.WAITED_FOR;
  }

  /** How streams treat clients that do not read. */
  enum SlowReader {
    /** Its stream waits, and no other. */
    WAITED_FOR,
    /** Messages that the client does not read are lost. */
    LOSES_MESSAGES,
    /** All streams wait for it. */
    DELAYS_OTHERS
  }

  /** The right server. */
  interface Right {
    /** Sends a request by the method that was called. */
    Message ask(Message request);

    /** To send requests by other methods. */
    Others others();
  }
}
