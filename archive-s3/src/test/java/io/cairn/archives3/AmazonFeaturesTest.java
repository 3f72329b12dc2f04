// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Covers the behaviour of Amazon S3 that SeaweedFS lacks, with scripted responses. */
final class AmazonFeaturesTest {
  private static final String LISTING =
      "<ListBucketResult><Contents><Key>./f/a/1</Key><StorageClass>GLACIER</StorageClass></Contents></ListBucketResult>";

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final EventLog log =
      new EventLog() {
        @Override
        public boolean writes(Level level) {
          return true;
        }

        @Override
        public void log(Level level, String message, Field... fields) {
          warnings.add(Arrays.toString(fields));
        }
      };
  @TempDir Path folder;

  AmazonFeaturesTest() throws IOException {
    server.createContext("/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void uploadRequestsServerSideEncryption() throws IOException {
    try (ObjectStore store = open("s3://bucket/f")) {
      store.put("a/2", Bytes.utf8("content"));
    }

    assertThat(requests.getLast().getRequestHeaders())
        .containsEntry("X-amz-server-side-encryption", List.of("aws:kms"))
        .containsEntry("X-amz-server-side-encryption-aws-kms-key-id", List.of("alias/k"));
  }

  @ParameterizedTest
  @CsvSource({"./f, /bucket/./f/a/2", "./new, /bucket/new/a/2"})
  void dotStaysOnlyInThePrefixOfAnExistingArchive(String prefix, String path) throws IOException {
    try (ObjectStore store = open("s3://bucket/" + prefix)) {
      store.put("a/2", Bytes.utf8("content"));
    }

    assertThat(requests.getLast().getRequestURI()).hasPath(path);
  }

  @Test
  void objectInColdStorageIsReportedOnceWhenListedAndFailsWhenRead() throws IOException {
    try (ObjectStore store = open("s3://bucket/./f")) {
      store.list("", "", _ -> true);
      store.list("", "", _ -> true);

      assertThat(warnings).singleElement().asString().contains("GLACIER", "f/a/1");
      assertThatThrownBy(() -> store.get("a/1")).hasMessageContaining("cold storage");
    }
  }

  private ObjectStore open(String url) throws IOException {
    Path keys =
        Files.writeString(
            folder.resolve("keys"), "[default]\naws_access_key_id=a\naws_secret_access_key=b");
    return new GivenSettings(
            Map.of(
                S3ArchivePlugin.ENDPOINT,
                "http://127.0.0.1:" + server.getAddress().getPort(),
                S3ArchivePlugin.CREDENTIALS_FILE,
                keys.toString(),
                S3ArchivePlugin.SSE,
                "aws:kms",
                S3ArchivePlugin.KMS_KEY,
                "alias/k"))
        .open(url, log);
  }

  private void respond(HttpExchange exchange) throws IOException {
    requests.add(exchange);
    boolean isListing = exchange.getRequestURI().getQuery() != null;
    boolean isRead = !isListing && exchange.getRequestMethod().equals("GET");
    String body =
        isListing ? LISTING : isRead ? "<Error><Code>InvalidObjectState</Code></Error>" : "";
    try (exchange) {
      exchange.sendResponseHeaders(isRead ? 403 : 200, body.length());
      exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }
}
