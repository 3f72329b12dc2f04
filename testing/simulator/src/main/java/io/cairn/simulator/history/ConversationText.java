// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

import io.cairn.simulator.history.Conversation.Kind;
import io.cairn.simulator.history.Conversation.Said;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The text format for watch stream messages in a history file. See {@link HistoryText} for an
 * example.
 */
final class ConversationText {
  static final String LINE = "stream ";
  private static final String EVERY_WATCHER = "all";

  private ConversationText() {}

  static String format(Conversation conversation) {
    StringBuilder out = new StringBuilder(LINE).append('c').append(conversation.client());
    out.append('@').append(Long.toUnsignedString(conversation.member())).append(" :");
    String between = " ";
    for (Said said : conversation.messages()) {
      out.append(between);
      out.append(said.watcher() == Conversation.ALL ? EVERY_WATCHER : said.watcher());
      out.append(' ').append(said.kind().name().toLowerCase(Locale.ROOT));
      if (said.revision() != 0) {
        out.append(' ').append(said.revision());
      }
      between = " ; ";
    }
    return out.toString();
  }

  static Conversation parse(String line) {
    int colon = line.indexOf(" :");
    String[] name = line.substring(LINE.length(), colon).strip().split("@", -1);
    List<Said> messages = new ArrayList<>();
    for (String message : line.substring(colon + 2).split(";", -1)) {
      if (!message.isBlank()) {
        Words words = new Words(message);
        String watcher = words.next();
        Kind kind = Kind.valueOf(words.next().toUpperCase(Locale.ROOT));
        messages.add(
            new Said(
                watcher.equals(EVERY_WATCHER) ? Conversation.ALL : Long.parseLong(watcher),
                kind,
                words.isEmpty() ? 0 : words.number()));
      }
    }
    return new Conversation(
        Integer.parseInt(name[0].substring(1)), Long.parseUnsignedLong(name[1]), messages);
  }
}
