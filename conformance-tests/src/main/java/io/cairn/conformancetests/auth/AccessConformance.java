// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthRequest.Permission.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests each rule of the {@code io.cairn.spi.auth} contract.
 *
 * <p>An implementation's tests extend this class and provide a fixture; they override nothing else.
 */
public abstract class AccessConformance {
  @RegisterExtension
  static final RuleExplainer EXPLAINER = new RuleExplainer(AccessRules.CATALOGUE);

  /** Called by the test class of an access control implementation. */
  protected AccessConformance() {}

  /** Provides the access control implementation to test. */
  protected abstract AccessFixture fixture();

  private ExaminedAccess begin() {
    return new ExaminedAccess(fixture()).begin();
  }

  private static Reason refusalOfLogin(ExaminedAccess access, String user, String password) {
    return refusalOfLogin(access, Caller.LOCAL, user, password);
  }

  private static Reason refusalOfLogin(
      ExaminedAccess access, Caller caller, String user, String password) {
    try {
      var _ = access.login(caller, user, password);
      throw new AssertionError("the login of '" + user + "' succeeds without the right password");
    } catch (StoreException refused) {
      return refused.reason();
    }
  }

  private static KeyRange range(String from, String to) {
    return new KeyRange(Bytes.utf8(from), Bytes.utf8(to));
  }

  private static List<AuthRequest> commands() {
    return List.of(
        new AuthRequest.UserAdd("root", "$2a$04$a", false),
        new AuthRequest.UserAdd("ann", "", true),
        new AuthRequest.RoleAdd("r"),
        new AuthRequest.RoleAdd("s"),
        new AuthRequest.RoleGrantPermission("r", new Permission(Kind.READ, range("b", "c"))),
        new AuthRequest.RoleGrantPermission("r", new Permission(Kind.WRITE, range("a", "b"))),
        new AuthRequest.UserGrantRole("root", "root"),
        new AuthRequest.UserGrantRole("ann", "s"),
        new AuthRequest.UserGrantRole("ann", "r"),
        new AuthRequest.Enable(),
        new AuthRequest.RoleDelete("s"),
        new AuthRequest.RoleRevokePermission("r", range("a", "b")));
  }

  @Nested
  @TestsRule(AccessRules.A1)
  @DisplayName("A1 the same commands give the same state, rows and results")
  class Determinism {
    @Test
    void twoMembersAgree() {
      ExaminedAccess one = new ExaminedAccess(fixture());
      ExaminedAccess other = new ExaminedAccess(fixture());

      for (AuthRequest command : commands()) {
        assertThat(other.apply(command)).isEqualTo(one.apply(command));
      }

      assertThat(other.rows.all()).isEqualTo(one.rows.all());
      assertThat(other.view().revision()).isEqualTo(one.view().revision());
    }
  }

  @Nested
  @TestsRule(AccessRules.A2)
  @DisplayName("A2 loading what was stored gives the same state; refusals change nothing")
  class Storing {
    @Test
    void stateComesBack() {
      ExaminedAccess before = new ExaminedAccess(fixture());
      commands().forEach(before::apply);

      AccessFixture.Pair after = fixture().open();
      after.access().load(before.rows);

      AccessDirectory loaded = (AccessDirectory) after.access().view();
      AccessDirectory left = before.view();
      assertThat(loaded.enabled()).isTrue();
      assertThat(loaded.revision()).isEqualTo(left.revision());
      assertThat(loaded.listUsers()).isEqualTo(left.listUsers()).containsExactly("ann", "root");
      assertThat(loaded.findUser("ann")).isEqualTo(left.findUser("ann")).isNotNull();
      assertThat(loaded.findRole("r")).isEqualTo(left.findRole("r")).isNotNull();
    }

    @Test
    void refusedCommandStoresNothing() {
      ExaminedAccess access = begin();
      var before = access.rows.all();

      assertThat(access.refusal(new AuthRequest.UserAdd("ann", "x", false)))
          .isEqualTo(new Reason.UserExists());
      assertThat(access.refusal(new AuthRequest.UserGrantRole("ann", "nothing")))
          .isEqualTo(new Reason.RoleNotFound());
      assertThat(access.refusal(new AuthRequest.UserDelete("root")))
          .isEqualTo(new Reason.InvalidAuthManagement());

      assertThat(access.rows.all()).isEqualTo(before);
    }
  }

  @Nested
  @TestsRule(AccessRules.A3)
  @DisplayName("A3 a view never changes")
  class Views {
    @Test
    void laterCommandsDoNotReachIt() {
      ExaminedAccess access = begin();
      access.grant(Kind.READ, range("a", "b"));
      AccessDirectory view = access.view();
      Identity ann = new Identity("ann", view.revision());
      Access read = new Access.Read(KeyRange.single(Bytes.utf8("a")));
      assertThat(view.check(ann, read)).isNull();

      access.apply(new AuthRequest.RoleDelete("r"));

      assertThat(view.check(ann, read)).isNull();
      assertThat(view.listRoles()).containsExactly("r");
      assertThat(access.mayRead(KeyRange.single(Bytes.utf8("a")))).isFalse();
    }
  }

  @Nested
  @TestsRule(AccessRules.A4)
  @DisplayName("A4 while access control is off, every check passes")
  class Off {
    @Test
    void anonymousCallersMayDoEverything() {
      AccessDirectory fresh = new ExaminedAccess(fixture()).view();

      assertThat(fresh.enabled()).isFalse();
      assertThat(fresh.revision()).isEqualTo(1);
      assertThat(fresh.check(Identity.ANONYMOUS, new Access.Write(KeyRange.ALL))).isNull();
      assertThat(fresh.check(Identity.ANONYMOUS, new Access.Administer())).isNull();
      assertThat(fresh.check(Identity.ANONYMOUS, new Access.Known())).isNull();
    }
  }

  @Nested
  @TestsRule(AccessRules.A5)
  @DisplayName("A5 a credential that is not valid is refused")
  class Credentials {
    @Test
    void inventedTokensAreNotAnonymous() {
      ExaminedAccess access = begin();

      for (String invented : List.of("", "x", "abcdefghijklmnop.1", "a.b.c")) {
        assertThat(access.isInvalid(invented))
            .as("token '%s' is refused, also with a valid certificate", invented)
            .isTrue();
      }
    }

    @Test
    void wrongPasswordsAndUnknownUsersLookAlike() {
      ExaminedAccess access = begin();

      assertThat(refusalOfLogin(access, access.credentials.user(), "wrong"))
          .isEqualTo(refusalOfLogin(access, "absent", access.credentials.password()))
          .isEqualTo(new Reason.AuthenticationFailed());
    }

    @Test
    void validCertificateOrTokenDoesNotExcuseAWrongPassword() {
      ExaminedAccess access = begin();
      String user = access.credentials.user();
      List<Caller> callers = new ArrayList<>(access.callersWith(null));
      callers.add(access.callersWith(access.login()).getFirst());

      for (Caller caller : callers) {
        assertThat(refusalOfLogin(access, caller, user, "wrong"))
            .isEqualTo(new Reason.AuthenticationFailed());
      }
    }

    @Test
    void aLoginDoesNotMakeSimilarCredentialsValid() {
      ExaminedAccess access = begin();
      String token = access.login();
      var _ = access.identify(token);
      String password = access.credentials.password();

      for (int at : List.of(0, token.length() / 3)) {
        String altered =
            token.substring(0, at)
                + (token.charAt(at) == 'a' ? 'b' : 'a')
                + token.substring(at + 1);
        assertThat(access.isInvalid(altered))
            .as("a token with another character at %d is refused", at)
            .isTrue();
      }
      for (String wrong :
          List.of("", password.substring(0, password.length() / 2), "x" + password)) {
        var _ = refusalOfLogin(access, access.credentials.user(), wrong);
      }
      var _ = refusalOfLogin(access, "absent", password);
    }
  }

  @Nested
  @TestsRule(AccessRules.A6)
  @DisplayName("A6 users, roles and settings are stored in etcd's records")
  class Records {
    @Test
    void rowsAreThoseOfTheTable() {
      ExaminedAccess access = begin();
      access.grant(Kind.READWRITE, range("a", "b"));

      var rows = access.rows.all();
      assertThat(rows.get(AccessTable.ENABLED)).isEqualTo(Bytes.of(new byte[] {1}));
      assertThat(UserRecord.decode(Objects.requireNonNull(rows.get(AccessTable.userKey("ann")))))
          .isEqualTo(access.view().findUser("ann"));
      assertThat(RoleRecord.decode(Objects.requireNonNull(rows.get(AccessTable.roleKey("r")))))
          .isEqualTo(new RoleRecord("r", List.of(new Permission(Kind.READWRITE, range("a", "b")))));
      assertThat(rows)
          .containsEntry(
              AccessTable.REVISION,
              ((Mutation.Put) AccessTable.putRevision(access.view().revision())).value());
    }
  }

  @Nested
  @TestsRule(AccessRules.A7)
  @DisplayName("A7 commands carry the password hash; an empty password stays empty")
  class Hashes {
    @Test
    void hashIsStoredAsItCame() {
      ExaminedAccess access = new ExaminedAccess(fixture());

      access.apply(new AuthRequest.UserAdd("ann", "$2a$04$abc", false));
      assertThat(access.view().findUser("ann")).isEqualTo(userWith("$2a$04$abc"));

      access.apply(new AuthRequest.UserChangePassword("ann", ""));
      assertThat(access.view().findUser("ann")).isEqualTo(userWith(""));
    }

    @Test
    void emptyPasswordAllowsNoLogin() {
      ExaminedAccess access = begin();
      access.apply(new AuthRequest.UserAdd("without", "", true));
      access.apply(new AuthRequest.UserAdd("empty", "", false));

      for (String user : List.of("without", "empty")) {
        var _ = refusalOfLogin(access, user, "");
        var _ = refusalOfLogin(access, user, "any");
      }
    }

    private static UserRecord userWith(String hash) {
      return new UserRecord("ann", Bytes.utf8(hash), List.of(), false);
    }
  }

  @Nested
  @TestsRule(AccessRules.A8)
  @DisplayName("A8 neither commands nor rows hold a password or a token")
  class Secrets {
    @Test
    void loginDoesNotReplicateWhatItGivesToTheClient() {
      ExaminedAccess access = begin();

      Login login =
          ExaminedAccess.done(
              access
                  .pair
                  .authenticator()
                  .login(
                      Caller.LOCAL,
                      new AuthRequest.Authenticate(
                          access.credentials.user(), access.credentials.password()),
                      access.view()));

      if (login instanceof Login.Command(String secret, AuthRequest.Authenticate command)) {
        assertThat(command.password())
            .isNotEqualTo(access.credentials.password())
            .doesNotContain(secret);
        assertThat(secret).doesNotContain(command.password()).isNotBlank();
      }
      assertThat(access.stores(access.credentials.password())).isFalse();
    }

    @Test
    void tokenIsNotStored() {
      ExaminedAccess access = begin();

      String token = access.login();

      assertThat(access.identify(token))
          .isEqualTo(new Identity(access.credentials.user(), access.view().revision()));
      assertThat(access.stores(token)).isFalse();
    }
  }

  @Nested
  @TestsRule(AccessRules.A9)
  @DisplayName("A9 a token becomes invalid after user deletion, password change or 'auth disable'")
  class TokensEnd {
    /** Uses a token once, to give the authenticator a chance to cache it. */
    private String used(ExaminedAccess access, String token) {
      assertThat(access.identify(token).user()).isEqualTo(access.credentials.user());
      return token;
    }

    @Test
    void withTheUser() {
      ExaminedAccess access = begin();
      String token = used(access, access.login());

      String unused = access.login();
      access.apply(new AuthRequest.UserDelete(access.credentials.user()));
      assertThat(access.isInvalid(token)).isTrue();

      String hash =
          ExaminedAccess.done(
              access.pair.authenticator().hash(Caller.LOCAL, access.credentials.password()));
      access.apply(new AuthRequest.UserAdd(access.credentials.user(), hash, false));
      assertThat(access.isInvalid(token)).as("another user of the same name").isTrue();
      assertThat(access.isInvalid(unused))
          .as("a second token of the deleted user is refused")
          .isTrue();
    }

    @Test
    void withThePassword(TestReporter reporter) {
      if (fixture().credentials().isPresent()) {
        Remark.NOT_TRIED.publish(reporter, "a change of the fixture's password");
        return;
      }
      ExaminedAccess access = begin();
      String token = used(access, access.login());

      String hash = ExaminedAccess.done(access.pair.authenticator().hash(Caller.LOCAL, "another"));
      List<String> tokens = List.of(token, access.login(), used(access, access.login()));
      access.apply(new AuthRequest.UserChangePassword(access.credentials.user(), hash));

      assertThat(tokens)
          .as("all tokens from before the change are refused")
          .allMatch(access::isInvalid);
      var _ = refusalOfLogin(access, access.credentials.user(), access.credentials.password());
      var _ = used(access, access.login(access.credentials.user(), "another"));
      assertThat(tokens).as("a new login revives no token").allMatch(access::isInvalid);
    }

    @Test
    void whenAccessControlIsTurnedOff() {
      ExaminedAccess access = begin();
      String token = used(access, access.login());

      String unused = access.login();

      access.apply(new AuthRequest.Disable());
      access.apply(new AuthRequest.Enable());

      assertThat(access.isInvalid(token))
          .as("a token from before 'auth disable' is refused")
          .isTrue();
      assertThat(access.isInvalid(unused)).as("a token that was never used is refused").isTrue();
    }
  }

  @Nested
  @TestsRule(AccessRules.A10)
  @DisplayName("A10 a range is permitted if and only if every key in it is permitted")
  class Ranges {
    @Test
    void permissionsUniteWithoutGaps() {
      ExaminedAccess access = begin();
      access.grant(Kind.READ, range("a", "c"));
      access.grant(Kind.READWRITE, range("c", "e"));
      access.grant(Kind.READ, range("f", "g"));

      assertThat(access.mayRead(range("a", "e"))).isTrue();
      assertThat(access.mayRead(range("a", "g"))).isFalse();
      assertThat(access.mayRead(range("b", "f"))).isFalse();
    }

    @Test
    void readingAndWritingArePermittedApart() {
      ExaminedAccess access = begin();
      access.grant(Kind.READ, range("a", "b"));
      access.grant(Kind.WRITE, range("b", "c"));
      access.grant(Kind.READWRITE, range("c", "d"));

      assertThat(access.mayRead(range("a", "b"))).isTrue();
      assertThat(access.mayWrite(range("a", "b"))).isFalse();
      assertThat(access.mayRead(range("b", "c"))).isFalse();
      assertThat(access.mayWrite(range("b", "d"))).isTrue();
      assertThat(access.mayRead(range("c", "d"))).isTrue();
    }

    @Test
    void permissionForOneKeyOpensNoOther() {
      ExaminedAccess access = begin();
      access.grant(Kind.READ, KeyRange.single(Bytes.utf8("k")));

      assertThat(access.mayRead(KeyRange.single(Bytes.utf8("k")))).isTrue();
      assertThat(access.mayRead(KeyRange.single(Bytes.utf8("k1")))).isFalse();
      assertThat(access.mayRead(KeyRange.from(Bytes.utf8("k")))).isFalse();
    }

    @Test
    void onlyAnOpenPermissionOpensTheRest() {
      ExaminedAccess access = begin();
      access.grant(Kind.READ, KeyRange.from(Bytes.utf8("k")));

      assertThat(access.mayRead(KeyRange.from(Bytes.utf8("k1")))).isTrue();
      assertThat(access.mayRead(KeyRange.from(Bytes.utf8("j")))).isFalse();
    }
  }

  @Nested
  @TestsRule(AccessRules.A11)
  @DisplayName("A11 only users with the role root may administer, and they have every permission")
  class Administrators {
    private final List<Access> everything =
        List.of(
            new Access.Read(KeyRange.ALL),
            new Access.Write(KeyRange.ALL),
            new Access.Known(),
            new Access.Administer());

    @Test
    void rootMayDoEverything() {
      ExaminedAccess access = begin();

      assertThat(everything).allMatch(wanted -> access.may("root", wanted));
    }

    @Test
    void otherUsersDoNotAdminister() {
      ExaminedAccess access = begin();
      access.grant(Kind.READWRITE, KeyRange.ALL);

      assertThat(everything)
          .filteredOn(wanted -> !access.may("ann", wanted))
          .containsExactly(new Access.Administer());
    }

    @Test
    void anonymousCallersMayDoNothing() {
      AccessDirectory view = begin().view();

      assertThat(everything).noneMatch(wanted -> view.check(Identity.ANONYMOUS, wanted) == null);
    }
  }

  @Nested
  @TestsRule({
    AccessRules.A1,
    AccessRules.A2,
    AccessRules.A3,
    AccessRules.A4,
    AccessRules.A6,
    AccessRules.A10,
    AccessRules.A11
  })
  @DisplayName("The rules of state and permissions hold over random histories")
  class RandomHistories {
    @ParameterizedTest(name = "-Dcairn.seed={0}")
    @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
    void everyCommandKeepsTheRules(long seed) {
      new AccessHistory(fixture(), seed).run(Level.ofThisRun().pick(120, 500));
    }
  }
}
