// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static io.cairn.conformancetests.protocol.Refusals.assertRefused;
import static io.cairn.conformancetests.protocol.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.authpb.Permission;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserListRequest;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.TestsRule;
import io.grpc.Status.Code;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/**
 * The rules for logins and permissions while authentication is enabled. The client of each test has
 * the role root.
 */
@ProtocolRules
@ExclusiveStore
final class PermissionRules {
  private static final String DENIED = "etcdserver: permission denied";

  @Test
  @TestsRule("PERM-1")
  @RuleText("a wrong password and an unknown user get the same error")
  void failedLoginsLookAlike(Client client) throws Exception {
    String name = TestUser.create(client).name();

    for (String user : new String[] {name, name + "-absent"}) {
      assertRefused(
          Code.INVALID_ARGUMENT,
          "etcdserver: authentication failed, invalid user ID or password",
          () -> client.endpoint().authenticate(new Login(user, "wrong")));
    }
  }

  @Test
  @TestsRule("PERM-2")
  @RuleText("a request without credentials is refused")
  void anonymousRequestsAreRefused(Client client, RunContext run, TestReporter reporter)
      throws Exception {
    if (run.tls().certFile() != null) {
      Remark.NOT_APPLICABLE.publish(reporter, "the client's certificate is a credential");
      return;
    }
    Client anonymous = client.withToken(null);

    assertRefused(Code.INVALID_ARGUMENT, "etcdserver: user name is empty", anonymous::all);
    assertRefused(
        Code.INVALID_ARGUMENT,
        "etcdserver: user name is empty",
        () -> anonymous.put(client.key("a"), "1"));
  }

  @Test
  @TestsRule("PERM-3")
  @RuleText("a forged token is refused")
  void inventedTokensAreRefused(Client client) throws Exception {
    assertRefused(
        Code.UNAUTHENTICATED, "etcdserver: invalid auth token", client.withToken("invented")::all);
  }

  @Test
  @TestsRule("PERM-4")
  @RuleText("a read permission does not allow writes, and a write permission does not allow reads")
  void readsAndWritesArePermittedSeparately(Client client) throws Exception {
    Client user =
        TestUser.create(client)
            .grant(Permission.Type.READ, "a", "b")
            .grant(Permission.Type.WRITE, "b", "c")
            .logIn();

    assertThat(user.get(client.key("a"))).isEmpty();
    assertDenied(() -> user.put(client.key("a"), "1"));
    assertDenied(() -> user.delete(Requests.delete(client.key("a"))));
    assertThat(user.put(client.key("b"), "1").getHeader().getRevision()).isPositive();
    assertDenied(() -> user.get(client.key("b")));
    assertDenied(() -> user.put(Requests.put(client.key("b"), "2").setPrevKv(true)));
  }

  @Test
  @TestsRule("PERM-5")
  @RuleText("a range is permitted only if permissions cover all of it")
  void rangesMustBeCovered(Client client) throws Exception {
    Client user =
        TestUser.create(client)
            .grant(Permission.Type.READ, "a", "c")
            .grant(Permission.Type.READ, "c", "e")
            .logIn();

    assertThat(user.range(Requests.range(client.key("b"), client.key("e"))).getCount()).isZero();
    assertDenied(() -> user.range(Requests.range(client.key("b"), client.key("f"))));
    assertDenied(() -> user.get(client.key("e")));
  }

  @Test
  @TestsRule("PERM-6")
  @RuleText("a transaction needs permissions for its comparisons and for both branches")
  void transactionsAreCheckedCompletely(Client client) throws Exception {
    Client user = TestUser.create(client).grant(Permission.Type.READWRITE, "a", "b").logIn();
    var permitted = Requests.op(Requests.put(client.key("a"), "1"));
    var forbidden = Requests.op(Requests.put(client.key("b"), "1"));
    var comparison =
        Requests.compare(
            client.key("b"), Compare.CompareTarget.VERSION, Compare.CompareResult.EQUAL);

    assertDenied(() -> user.txn(Requests.txn(permitted).addFailure(forbidden)));
    assertDenied(() -> user.txn(Requests.txn(permitted).addCompare(comparison)));
    assertThat(user.get(client.key("a"))).isEmpty();
    assertThat(user.txn(Requests.txn(permitted)).getSucceeded()).isTrue();
  }

  @Test
  @TestsRule("PERM-7")
  @RuleText("a watcher needs the permission to read its range")
  void watchersAreChecked(Client client) throws Exception {
    Watchers watchers =
        TestUser.create(client).grant(Permission.Type.READ, "a", "b").logIn().watchers();
    var _ = watchers.begin(Requests.watch(client.key("a")));

    WatchResponse refused = watchers.create(Requests.watchOf(client.prefix()));

    assertThat(refused.getCanceled()).as("canceled in %s", refused).isTrue();
    assertThat(refused.getCancelReason()).contains(DENIED);
  }

  @Test
  @TestsRule("PERM-8")
  @RuleText("revoking a permission also affects tokens that were issued earlier")
  void revocationTakesEffect(Client client) throws Exception {
    TestUser user = TestUser.create(client).grant(Permission.Type.READ, "a", "b");
    Client before = user.logIn();
    assertThat(before.get(client.key("a"))).isEmpty();

    user.revoke("a", "b");

    assertThat(refusal(() -> before.get(client.key("a"))))
        .matches(
            status -> DENIED.equals(status.getDescription()) || TestUser.isOutdated(status),
            "denied, or the token is outdated");
    assertDenied(() -> user.logIn().get(client.key("a")));
  }

  @Test
  @TestsRule("PERM-9")
  @RuleText("only a user with the role root manages users")
  void othersDoNotAdminister(Client client) throws Exception {
    TestUser user = TestUser.create(client);
    var auth = user.logIn().endpoint().auth();

    assertDenied(() -> auth.userList(AuthUserListRequest.getDefaultInstance()));
    assertDenied(() ->
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(user.name()).setRole("root").build()));
  }

  @Test
  @TestsRule("PERM-10")
  @RuleText("a token becomes invalid when its user's password changes")
  void tokensEndWithThePassword(Client client) throws Exception {
    TestUser user = TestUser.create(client).grant(Permission.Type.READ, "a", "b");
    Client before = user.logIn();
    assertThat(before.get(client.key("a"))).isEmpty();

    user.changePassword();

    assertThat(refusal(() -> before.get(client.key("a"))))
        .matches(TestUser::isOutdated, "the token is outdated");
    assertThat(user.logIn().get(client.key("a"))).isEmpty();
  }

  @Test
  @TestsRule("PERM-11")
  @RuleText("revoking a lease needs the permission to write its keys")
  void leasesProtectTheirKeys(Client client) throws Exception {
    long lease = client.lease(600);
    var _ = client.put(Requests.put(client.key("b"), "1").setLease(lease));
    Client user = TestUser.create(client).grant(Permission.Type.READWRITE, "a", "b").logIn();

    assertDenied(() -> {
      user.revoke(lease);
      return "revoked";
    });
  }

  private static void assertDenied(Callable<?> call) throws Exception {
    assertRefused(Code.PERMISSION_DENIED, DENIED, call);
  }
}
