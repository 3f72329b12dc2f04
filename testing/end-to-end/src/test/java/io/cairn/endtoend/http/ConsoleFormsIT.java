// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Every display format of the console represents a value faithfully. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Concurrent
final class ConsoleFormsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private HttpServer server;
  private Browser browser;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = HttpServer.start(folder);
    browser = Browser.start(folder);
    browser.open(server.request("/console/").build().uri().toString());
  }

  @AfterAll
  void stop() throws Exception {
    browser.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"a\":1,\"list\":[1,[2,[]],{\"b\":{},\"c\":[{\"d\":1,\"e\":2},3]}],\"\":null}",
        "[12345678901234567890, 1.0, -0.5e-7, true, \"true\", \"No\", \"1\", \"1.5\", \"~\", \"\"]",
        "{\"2\":0,\"1\":0,\"yes\":\"on\",\"a: b\":\"c #d\",\"- e\":\"f: g\",\"h:i\":\"j:k\",\"l"
            + " \":\" m\"}",
        "{\"script\":\"set -e\\n"
            + "  indented\\n\\nlast\\n\",\"open\":\"one\\ntwo\",\"ends\":\"one\\n\\n\"}",
        "[\"one\\n\\ttab\\n\", \"\\tone\\ntwo\", \"one \\ntwo\", \"\\none\", \"one\\r\\ntwo\", \"-"
            + " a\\n# b\"]",
        "[\"\\\"quoted\\\" \\\\ \\/ \\u00e9\\ud83d\\ude00\", \"\\u2028\", \"\\u0085\\u0000\","
            + " \"*a\", \"&b\", \"!c\"]",
        "{\"image\":\"web:2.1\",\"url\":\"http://a/b?c#d\",\"time\":\"12:30\",\"date\":\"2026-01-01\"}",
      })
  void jsonMeansTheSameInBothForms(String json) throws Exception {
    Map<String, String> forms = forms(json.getBytes(UTF_8));

    assertThat(forms.keySet()).containsExactly("JSON", "YAML", "Text", "Hex");
    assertThat(forms.get("Text")).isEqualTo(json);
    assertThat(withoutSpace(forms.getOrDefault("JSON", ""))).isEqualTo(withoutSpace(json));
    // JSON is YAML, too.
    assertThat(yaml(forms.getOrDefault("YAML", ""))).isEqualTo(yaml(json));
  }

  /** The text without the white space between its tokens. */
  private static String withoutSpace(String json) {
    return json.replaceAll("(\"(?:[^\"\\\\]|\\\\.)*\")|\\s+", "$1");
  }

  private static Object yaml(String text) {
    return new Load(LoadSettings.builder().build()).loadFromString(text);
  }

  @Test
  void yamlIsJsonLaidOutForReaders() throws Exception {
    String json =
        "{\"kind\":\"Job\",\"steps\":[{\"run\":\"make\\nmake"
            + " test\\n\",\"retries\":2},\"end\"],\"on\":{}}";

    assertThat(forms(json.getBytes(UTF_8)))
        .containsEntry(
            "YAML",
            """
            kind: Job
            steps:
              - run: |
                  make
                  make test
                retries: 2
              - end
            "on": {}\
            """);
  }

  @Test
  void onlySpaceBetweenElementsOfXmlChanges() throws Exception {
    String xml =
        "<?xml version='1.0'?><!-- first --><a xmlns='urn:x' b = \"1 > 0\"><c/>\n"
            + "<d>one &amp; <e>two</e> three</d><f><![CDATA[<g>]]></f><h> </h><i"
            + " xml:space='preserve'> <j/></i><k><l>&#160;</l></k></a>";

    assertThat(forms(xml.getBytes(UTF_8)))
        .containsEntry(
            "XML",
            """
            <?xml version='1.0'?>
            <!-- first -->
            <a xmlns='urn:x' b = "1 > 0">
              <c/>
              <d>one &amp; <e>two</e> three</d>
              <f><![CDATA[<g>]]></f>
              <h> </h>
              <i xml:space='preserve'> <j/></i>
              <k>
                <l>&#160;</l>
              </k>
            </a>\
            """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "port = 80",
        "<a><b></a>",
        "<!DOCTYPE a [<!ENTITY b \"c\">]><a>&b;</a>",
        "{\"a\":1",
        "see: this\nis prose",
        "17",
        ""
      })
  void otherTextsAreShownAsTheyAre(String text) throws Exception {
    assertThat(forms(text.getBytes(UTF_8)))
        .containsOnlyKeys("Text", "Hex")
        .containsEntry("Text", text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        """
        # Routes
        routes:
          - path: /   # all
            script: |
              a: b

              # c
            x: 'y'
        """,
        "---\n- one\n- two: 2\n...\n",
        "server:\r\n  port: 80\r\n",
      })
  void yamlKeepsItsCommentsAndLines(String text) throws Exception {
    String key = "yaml-" + text.length();
    var _ = server.put("/kv/" + key, text);

    assertThat(forms(text.getBytes(UTF_8))).containsEntry("YAML", text);

    // Syntax highlighting must not change the text.
    browser.open(server.request("/console/").build().uri() + "#keys/" + key);
    Eventually.holds("the page shows all of the text", PATIENCE, () -> shown().equals(text));
  }

  private String shown() throws Exception {
    return browser.run("return document.querySelector('pre')?.textContent ?? ''").getAsString();
  }

  @Test
  void deepAndLongTextsAreShownAsTheyAre() throws Exception {
    String deep = "[".repeat(100_000) + "]".repeat(100_000);
    String wide = "[" + "1,".repeat(300_000) + "1]";

    assertThat(forms(deep.getBytes(UTF_8))).containsOnlyKeys("Text", "Hex");
    assertThat(forms(wide.getBytes(UTF_8))).containsOnlyKeys("Text", "Hex");
  }

  @Test
  void objectOfKubernetesHasItsKindAndName() throws Exception {
    UnknownFieldSet type = message(1, text("v1"), 2, text("ConfigMap"));
    UnknownFieldSet label = message(1, text("app"), 2, text("web"));
    UnknownFieldSet created = message(1, Field.newBuilder().addVarint(1_700_000_000).build());
    UnknownFieldSet metadata =
        message(1, text("settings"), 3, text("shop"), 8, of(created), 11, of(label));
    UnknownFieldSet data = message(1, text("port"), 2, text("80"));
    UnknownFieldSet object = message(1, of(metadata), 2, of(data));
    ByteString value =
        ByteString.copyFromUtf8("k8s\0").concat(message(1, of(type), 2, of(object)).toByteString());

    assertThat(forms(value.toByteArray()))
        .containsEntry(
            "Kubernetes",
            """
            apiVersion: v1
            kind: ConfigMap
            metadata:
              name: settings
              namespace: shop
              creationTimestamp: 2023-11-14T22:13:20.000Z
              labels.app: web
            data.port: 80\
            """);
  }

  private static Field text(String text) {
    return Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(text)).build();
  }

  private static Field of(UnknownFieldSet message) {
    return Field.newBuilder().addLengthDelimited(message.toByteString()).build();
  }

  private static UnknownFieldSet message(Object... numbersAndFields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < numbersAndFields.length; i += 2) {
      message.addField((Integer) numbersAndFields[i], (Field) numbersAndFields[i + 1]);
    }
    return message.build();
  }

  /** Returns the displayed text of a value in each format, keyed by the format's name. */
  private Map<String, String> forms(byte[] value) throws Exception {
    JsonArray found =
        browser
            .runWaiting(
                """
                const {forms} = await import('/console/value.js');
                const {fromBase64} = await import('/console/bytes.js');
                return forms(fromBase64('%s')).map(({name, text}) => [name, text]);
                """
                    .formatted(Base64.getEncoder().encodeToString(value)))
            .getAsJsonArray();
    Map<String, String> forms = new LinkedHashMap<>();
    found.forEach(form ->
        forms.put(
            form.getAsJsonArray().get(0).getAsString(),
            form.getAsJsonArray().get(1).getAsString()));
    return forms;
  }
}
