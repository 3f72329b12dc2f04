// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.cli.command.SharedOptions;
import io.cairn.client.CairnClient;
import io.cairn.environment.Printable;
import io.cairn.operations.Responses;
import io.cairn.operations.ToolException;
import io.cairn.operations.inspection.InspectionJson;
import io.cairn.operations.inspection.Question;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import java.util.Optional;
import picocli.CommandLine.ParseResult;

/** Puts questions to a member of Cairn. */
final class Inquiries {
  private Inquiries() {}

  static <T> T ask(CairnClient client, Question question, Class<T> response) throws ToolException {
    try {
      return send(client, question, response);
    } catch (ToolException e) {
      throw switch (e.refusal()) {
        case Reason.NotBuiltIn _ ->
            new ToolException(
                "the endpoint is etcd or a proxy of etcd; with those,"
                    + " only 'du --backup' and 'undo' with --deleted, --rev, --backup or an archive"
                    + " work",
                e);
        case Reason.PermissionDenied _ ->
            new ToolException(
                e.getMessage()
                    + (question instanceof Question.Top
                        ? "; log in as a user with the role root"
                        : "; name a prefix whose keys the user may all read"),
                e);
        case null, default -> e;
      };
    }
  }

  /** The result is empty if the endpoint is etcd. */
  static <T> Optional<T> askIfKnown(CairnClient client, Question question, Class<T> response)
      throws ToolException {
    try {
      return Optional.of(send(client, question, response));
    } catch (ToolException e) {
      if (e.refusal() instanceof Reason.NotBuiltIn) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static <T> T send(CairnClient client, Question question, Class<T> response)
      throws ToolException {
    return InspectionJson.decode(
        Responses.await(client.store().inspect(Caller.LOCAL, InspectionJson.encode(question))),
        response);
  }

  /** Returns a numeric option that must lie between 1 and {@code max}. */
  static int count(ParseResult arguments, String name, int absent, int max) throws ToolException {
    long given = SharedOptions.number(arguments, name, absent);
    if (given < 1 || given > max) {
      throw new ToolException(name + " must be between 1 and " + max, ToolException.ARGUMENTS);
    }
    return (int) given;
  }

  static Bytes prefix(ParseResult arguments) throws ToolException {
    String given = arguments.matchedPositionalValue(0, "");
    if (given.indexOf(0xfffd) >= 0) {
      throw new ToolException(
          "the prefix is not UTF-8; write such bytes as \\xNN", ToolException.ARGUMENTS);
    }
    return Printable.parse(given);
  }
}
