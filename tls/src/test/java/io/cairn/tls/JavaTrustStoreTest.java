// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.certificates.CertificatePool;
import io.cairn.certificates.ParsedCertificate;
import io.cairn.certificates.SystemCas;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Several members in one JVM read the Java trust store at the same time. */
@ResourceLock(Resources.SYSTEM_PROPERTIES)
final class JavaTrustStoreTest {
  private static final String STORE = "javax.net.ssl.trustStore";
  private static final String TYPE = "javax.net.ssl.trustStoreType";
  private static final String HELD = "held";

  @TempDir Path directory;

  private final CompletableFuture<Void> loading = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  @AfterEach
  void restore() {
    released.complete(null);
    Security.removeProvider(HELD);
    System.clearProperty(STORE);
    System.clearProperty(TYPE);
  }

  @Test
  void memberDoesNotGetThePreviousStoreWhileAnotherLoadsTheNewOne() throws Exception {
    ParsedCertificate previous = trustNewCa("previous");
    assertThat(read().contains(previous)).isTrue();
    ParsedCertificate current = trustNewCa("current");
    Security.addProvider(new HeldStores());
    System.setProperty(TYPE, HELD);

    var first = new FutureTask<>(JavaTrustStoreTest::read);
    Thread.ofPlatform().start(first);
    loading.get();
    var second = new FutureTask<>(JavaTrustStoreTest::read);
    Thread late = Thread.ofPlatform().start(second);
    while (late.getState() == Thread.State.RUNNABLE) {
      Thread.onSpinWait();
    }
    released.complete(null);

    assertThat(first.get().contains(current)).isTrue();
    assertThat(second.get().contains(current)).isTrue();
  }

  private static CertificatePool read() {
    return new SystemCas(Map.of()).pool();
  }

  private ParsedCertificate trustNewCa(String name) throws Exception {
    var certificate = CertificateAuthority.create(name, 2).material().certificate();
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setCertificateEntry(name, certificate);
    try (OutputStream out = Files.newOutputStream(directory.resolve(name))) {
      store.store(out, "changeit".toCharArray());
    }
    System.setProperty(STORE, directory.resolve(name).toString());
    return ParsedCertificate.parse(certificate);
  }

  /** Provides JKS stores once the test has released them. */
  private final class HeldStores extends Provider {
    private static final long serialVersionUID = 1;

    HeldStores() {
      super(HELD, "1", "key stores that wait for the test");
      putService(
          new Service(this, "KeyStore", HELD, HeldStores.class.getName(), null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
              loading.complete(null);
              released.join();
              return Security.getProvider("SUN").getService("KeyStore", "JKS").newInstance(null);
            }
          });
    }
  }
}
