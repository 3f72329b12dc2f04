// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.GatewayServices;
import io.cairn.authrbac.state.IssuedTokens;
import io.cairn.authrbac.state.Logout;
import io.cairn.authrbac.state.RbacAccess;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.SystemTime;
import io.cairn.server.audit.Recorder.What;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.NamedLane;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests which records are kept while the disk is stalled. The token of a caller is its user's name.
 */
final class AuditFloodTest {
  private static final What PUT = What.of("Put", KeyRange.single(Bytes.utf8("key")));

  private final ByteArrayOutputStream file = new ByteArrayOutputStream();
  private final RbacAccess access = new RbacAccess(new NoTokens(), Long.MAX_VALUE);
  private final AuditLog log =
      new AuditLog(
          file,
          new NamedLane("audit", _ -> {}), // Closing the log writes the queue.
          new JsonEventLog(List.of(), EventLog.Level.INFO, JsonEventLog.Form.JSON),
          1 << 20);
  private final Recorder recorder =
      new Recorder(
          log,
          access,
          (caller, view) ->
              CompletableFuture.completedFuture(
                  new Identity(String.valueOf(caller.token()), view.revision())),
          new SystemTime(),
          GatewayServices::textOf);
  private final AuthService users =
      AuditedKeysTest.audited(
              new AuditOptions(Path.of("unused"), 1, 0, List.of(), List.of()), recorder)
          .auth();

  @Test
  void floodsDisplaceNoRecordOfHigherPriority() throws IOException {
    Stream.of(
            new AuthRequest.UserAdd("root", "", true),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.UserAdd("ann", "", true),
            new AuthRequest.Enable())
        .forEach(request -> access.apply(1, request, new ArrayList<>()));

    repeat(10_000, () -> recorder.call(caller(""), PUT, AuditFloodTest::refused));
    repeat(10_000, () -> recorder.call(caller("ann"), What.of("Compact"), AuditFloodTest::refused));
    repeat(50, () -> recorder.call(caller("ann"), PUT, AuditFloodTest::succeeded));
    repeat(10_000, () -> users.execute(caller("ann"), new AuthRequest.UserGet("ann")));
    repeat(10_000, () -> users.execute(caller(""), new AuthRequest.Authenticate("ann", "pw")));
    repeat(50, () -> users.execute(caller(""), new AuthRequest.Authenticate("root", "pw")));
    repeat(10_000, () -> recorder.call(caller("root"), PUT, AuditFloodTest::succeeded));
    repeat(50, () -> users.authorizeSetting(caller("root"), "log-level", "DEBUG"));
    log.close();

    assertThat(linesWith("\"user\":\"ann\"", "\"Put\"")).hasSize(50);
    assertThat(linesWith("\"Authenticate\"", "\"root\"")).hasSize(50);
    assertThat(linesWith("\"Configure\",\"setting\":\"log-level\",\"value\":\"DEBUG\"", "root"))
        .hasSize(50);
  }

  @Test
  void administrationOutranksWritesWhileAccessControlIsOff() throws IOException {
    repeat(10_000, () -> recorder.call(caller(""), PUT, AuditFloodTest::succeeded));
    repeat(10_000, () -> recorder.call(caller(""), What.of("Compact"), AuditFloodTest::refused));
    repeat(50, () -> users.execute(caller(""), new AuthRequest.RoleAdd("shop")));
    log.close();

    assertThat(linesWith("RoleAdd", "shop")).hasSize(50);
  }

  private Stream<String> linesWith(String one, String other) {
    return file.toString(UTF_8).lines().filter(line -> line.contains(one) && line.contains(other));
  }

  private static void repeat(int times, Runnable call) {
    for (int i = 0; i < times; i++) {
      call.run();
    }
  }

  private static Caller caller(String user) {
    return new Caller(user, null, false, false, Caller.Call.ENDLESS);
  }

  private static <R> CompletionStage<R> succeeded() {
    return CompletableFuture.completedFuture(null);
  }

  private static CompletionStage<Void> refused() {
    return CompletableFuture.failedFuture(new StoreException(new Reason.PermissionDenied()));
  }

  private static final class NoTokens implements IssuedTokens {
    @Override
    public void issued(String fingerprint, long index, UserRecord user) {
      // Tokens are names.
    }

    @Override
    public void ended(Logout logout) {
      // Names stay valid.
    }

    @Override
    public void clear() {
      // Names stay valid.
    }
  }
}
