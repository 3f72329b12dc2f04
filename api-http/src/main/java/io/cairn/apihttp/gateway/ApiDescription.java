// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;

/**
 * The OpenAPI document of the HTTP API. A resource file describes the hand-written paths. The
 * gateway's paths and messages are generated from the declarations of etcd's API.
 */
public final class ApiDescription {
  private static final String FILE = "openapi.json";
  private static final String SCHEMAS = "#/components/schemas/";
  private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

  private final JsonObject paths;
  private final JsonObject schemas;

  private ApiDescription(JsonObject document) {
    this.paths = document.getAsJsonObject("paths");
    this.schemas = document.getAsJsonObject("components").getAsJsonObject("schemas");
  }

  /** Builds the OpenAPI document as JSON. */
  public static String json(Map<String, Gateway.Route> routes) {
    JsonObject document = file();
    routes.forEach(new ApiDescription(document)::add);
    return JSON.toJson(document);
  }

  private static JsonObject file() {
    try (InputStream in =
        Objects.requireNonNull(ApiDescription.class.getResourceAsStream(FILE), FILE)) {
      return JsonParser.parseReader(new InputStreamReader(in, UTF_8)).getAsJsonObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void add(String path, Gateway.Route route) {
    String service = route.method().substring(0, route.method().indexOf('/'));
    JsonObject response = schema(route.response().getDescriptorForType());
    if (route.isStream()) {
      response = object("type", "object", "properties", object("result", response));
    }
    paths.add(
        path,
        object(
            "post",
            object(
                "operationId",
                path.substring(1).replace('/', '_'),
                "tags",
                array(service),
                "requestBody",
                object("content", json(schema(route.request().getDescriptorForType()))),
                "responses",
                object(
                    "200",
                    object(
                        "description",
                        route.isStream() ? "A stream of results, one per line" : "The result",
                        "content",
                        json(response)),
                    "default",
                    object("$ref", "#/components/responses/Error")))));
  }

  private static JsonObject json(JsonObject schema) {
    return object("application/json", object("schema", schema));
  }

  /**
   * Returns a reference to the schema of {@code message}. The schema is added to the document on
   * first use.
   */
  private JsonObject schema(Descriptor message) {
    String name = message.getFullName();
    if (!schemas.has(name)) {
      JsonObject properties = new JsonObject();
      schemas.add(name, object("type", "object", "properties", properties));
      message.getFields().forEach(field -> properties.add(field.getName(), schema(field)));
    }
    return object("$ref", SCHEMAS + name);
  }

  private JsonObject schema(FieldDescriptor field) {
    JsonObject one =
        switch (field.getType()) {
          case MESSAGE, GROUP -> schema(field.getMessageType());
          case ENUM -> {
            JsonArray names = new JsonArray();
            field.getEnumType().getValues().stream()
                .map(EnumValueDescriptor::getName)
                .forEach(names::add);
            yield object("type", "string", "enum", names);
          }
          case BOOL -> object("type", "boolean");
          case STRING -> object("type", "string");
          case BYTES -> object("type", "string", "contentEncoding", "base64");
          case DOUBLE, FLOAT -> object("type", "number");
          case INT32, UINT32, SINT32, FIXED32, SFIXED32 -> object("type", "integer");
          case INT64, UINT64, SINT64, FIXED64, SFIXED64 ->
              object("type", array("string", "integer"), "format", "int64");
        };
    return field.isRepeated() ? object("type", "array", "items", one) : one;
  }

  /** Builds an object from alternating names and values. */
  private static JsonObject object(Object... members) {
    JsonObject object = new JsonObject();
    for (int i = 0; i < members.length; i += 2) {
      object.add(members[i].toString(), JSON.toJsonTree(members[i + 1]));
    }
    return object;
  }

  private static JsonArray array(String... texts) {
    return JSON.toJsonTree(texts).getAsJsonArray();
  }
}
