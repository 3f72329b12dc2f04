// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.inspection;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Refusal;
import java.io.IOException;
import java.util.Base64;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes records as etcdctl encodes its results: names in snake case, and keys in Base64. */
public final class InspectionJson {
  private static final String ASK = "ask";

  /** A range has two keys, and Base64 adds a third to each. */
  private static final int QUESTION_BYTES_MAX = 16 << 10;

  private static final Gson GSON =
      new GsonBuilder()
          .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
          .disableHtmlEscaping()
          .registerTypeAdapter(Bytes.class, new Base64Bytes())
          .create();

  private InspectionJson() {}

  public static Bytes encode(Object message) {
    if (message instanceof Question) {
      JsonObject named = GSON.toJsonTree(message).getAsJsonObject();
      named.addProperty(ASK, message.getClass().getSimpleName());
      return Bytes.utf8(named.toString());
    }
    return Bytes.utf8(GSON.toJson(message));
  }

  public static <T> T decode(Bytes response, Class<T> type) {
    return GSON.fromJson(response.toUtf8(), type);
  }

  /**
   * Decodes the request of a client.
   *
   * @throws io.cairn.spi.store.StoreException if it is too long, incomplete or unknown
   */
  public static Question question(Bytes request) {
    if (request.length() > QUESTION_BYTES_MAX) {
      throw Refusal.INVALID_ARGUMENT.because("the prefix is too long to inspect");
    }
    try {
      Named named = decode(request, Named.class);
      for (Class<?> type : Question.class.getPermittedSubclasses()) {
        if (named != null
            && type.getSimpleName().equals(named.ask())
            && decode(request, type) instanceof Question question
            && isComplete(question)) {
          return question;
        }
      }
    } catch (JsonParseException | IllegalArgumentException malformed) {
      throw Refusal.INVALID_ARGUMENT.because("the request is malformed");
    }
    throw Refusal.INVALID_ARGUMENT.because(
        "this member does not know the request; use the cairnutl of its release");
  }

  /** Gson leaves absent fields null. */
  private static boolean isComplete(Question question) {
    return switch (question) {
      case Question.Usage usage -> isComplete(usage.range());
      case Question.History history -> isComplete(history.range());
      case Question.Undo undo ->
          Stream.of(
                  undo.prefix(),
                  undo.only(),
                  undo.except(),
                  undo.namespace(),
                  undo.deleted(),
                  undo.run(),
                  undo.reverses())
              .allMatch(Objects::nonNull);
      case Question.UndoRun run -> run.run() != null;
      case Question.Top top -> top.order() != null;
      case Question.Revision(long ageMillis) -> ageMillis >= 0;
      case Question.Age _, Question.Times _, Question.Undos _, Question.OwnLeases _ -> true;
      case Question.Ages(var revisions) -> revisions != null && !revisions.contains(null);
    };
  }

  private static boolean isComplete(@Nullable KeyRange range) {
    return range != null && range.key() != null && range.end() != null;
  }

  private record Named(@Nullable String ask) {}

  private static final class Base64Bytes extends TypeAdapter<Bytes> {
    @Override
    public void write(JsonWriter out, Bytes value) throws IOException {
      out.value(Base64.getEncoder().encodeToString(value.toByteArray()));
    }

    @Override
    public Bytes read(JsonReader in) throws IOException {
      return Bytes.of(Base64.getDecoder().decode(in.nextString()));
    }
  }
}
