// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.environment.FileFailure;
import io.cairn.internal.JsonString;
import io.cairn.kernel.backup.BucketEntries;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.operations.ScratchFile;
import io.cairn.operations.restore.BackupFile;
import io.cairn.restore.Backup;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the users and roles of both clusters. Their changes have no events, and so are not
 * replayed.
 */
final class Users {
  private static final String REMEDY =
      "; repeat each change of users and roles on the target, or restore it from a new backup";

  /** A backup of this size is quick enough to be taken under the fence. */
  private static final long SMALL_BYTES = 16 << 20;

  /** The auth revision counts all changes of users, roles and passwords. */
  private record Status(boolean isEnabled, long revision) {}

  /** What the API shows. etcd 3.4 does not show its status. */
  private record Shown(Optional<Status> status, Map<String, Set<?>> grants) {}

  /** What only a backup shows, and what the API showed before it was taken. */
  private record Saved(Shown shown, boolean isEnabled, Map<String, Bytes> hashes) {}

  private final Members source;
  private final Members target;
  private final boolean comparesPasswords;
  private final Map<Members, Saved> saved = new HashMap<>();
  private @Nullable Shown compared;

  Users(Members source, Members target, boolean comparesPasswords) {
    this.source = source;
    this.target = target;
    this.comparesPasswords = comparesPasswords;
  }

  /** Returns all differences. */
  List<Finding> compare(Phase phase) throws InterruptedException {
    Shown original = show(source.cluster());
    Shown copy = show(target.cluster());
    compared = original;
    List<Finding> findings = new ArrayList<>();
    differing(original.grants(), copy.grants())
        .forEach(name ->
            findings.add(
                new Finding.Obstacle(
                    name + " differs between the source and the target" + REMEDY)));
    if (original.status().isPresent() && copy.status().isPresent()) {
      compareEnabled(
          original.status().get().isEnabled(), copy.status().get().isEnabled(), findings);
    }
    if (!findings.isEmpty() || names(source.cluster(), new AuthRequest.UserList()).isEmpty()) {
      return List.copyOf(findings);
    }
    if (!comparesPasswords) {
      return List.of(
          new Finding.Note(
              "passwords were not compared"
                  + (original.status().isPresent() && copy.status().isPresent()
                      ? ""
                      : ", nor whether authentication is enabled")));
    }
    try {
      Saved expected = save(source, original, phase, findings);
      Saved actual = save(target, copy, phase, findings);
      compareEnabled(expected.isEnabled(), actual.isEnabled(), findings);
      differing(expected.hashes(), actual.hashes())
          .forEach(user ->
              findings.add(
                  new Finding.Risk(
                      "the password of user %s is not known to be the same: it was set after the copy was made"
                          .formatted(JsonString.quote(user)),
                      "Hashes are salted, so equal passwords look different too. Set the password"
                          + " on the target, try a login, and accept the difference; or restore the"
                          + " target from a new backup",
                      Finding.PASSWORD_OF + user)));
    } catch (IOException e) {
      findings.add(
          new Finding.Risk(
              "passwords were not compared: " + FileFailure.describe(e),
              "Run the command in a directory with space for a backup",
              Finding.PASSWORDS));
    }
    return List.copyOf(findings);
  }

  /**
   * Returns what {@code member} of the source has changed since the last comparison. No alarm
   * prevents that.
   */
  List<Finding> findChanges(Side member) throws InterruptedException {
    Shown before = Objects.requireNonNull(compared);
    boolean isSame =
        before.status().isPresent()
            ? before.status().equals(findStatus(member))
            : before.equals(show(member));
    return isSame
        ? List.of()
        : List.of(new Finding.Obstacle("a user, role or password has changed on the source"));
  }

  private static void compareEnabled(boolean onSource, boolean onTarget, List<Finding> findings) {
    if (onSource != onTarget) {
      findings.add(
          new Finding.Obstacle(
              "authentication is enabled only on the "
                  + (onSource ? "source" : "target")
                  + REMEDY));
    }
  }

  private static Stream<String> differing(Map<String, ?> one, Map<String, ?> other) {
    return Stream.concat(one.keySet().stream(), other.keySet().stream())
        .distinct()
        .filter(name -> !Objects.equals(one.get(name), other.get(name)));
  }

  /** Takes a backup, unless the last one is known to be current or another would cost too much. */
  private Saved save(Members side, Shown shown, Phase phase, List<Finding> findings)
      throws IOException, InterruptedException {
    Saved last = saved.get(side);
    if (last != null && last.shown().equals(shown)) {
      if (shown.status().isPresent() || phase == Phase.FOLLOWING) {
        return last;
      }
      if (phase == Phase.FENCED && side.cluster().status().dbSize() > SMALL_BYTES) {
        findings.add(
            new Finding.Note(
                "the passwords of the %s were read before writes were blocked; etcd 3.4 does not show whether one has changed since"
                    .formatted(side.cluster().name())));
        return last;
      }
    }
    Saved fresh = download(side.serving().getFirst(), shown);
    saved.put(side, fresh);
    return fresh;
  }

  private static Shown show(Side side) throws InterruptedException {
    return new Shown(findStatus(side), grants(side));
  }

  /** Returns the roles of each user, and the permissions of each role. */
  private static Map<String, Set<?>> grants(Side side) throws InterruptedException {
    Map<String, Set<?>> grants = new TreeMap<>();
    List<String> users = names(side, new AuthRequest.UserList());
    var memberships =
        side.each(users, user -> execute(side, new AuthRequest.UserGet(user))).iterator();
    users.forEach(user ->
        grants.put(
            "user " + JsonString.quote(user),
            Set.copyOf(((AuthResult.Names) memberships.next()).names())));
    // The role root permits everything, and etcd's versions describe it differently.
    List<String> roles =
        names(side, new AuthRequest.RoleList()).stream()
            .filter(role -> !role.equals("root"))
            .toList();
    var permissions =
        side.each(roles, role -> execute(side, new AuthRequest.RoleGet(role))).iterator();
    roles.forEach(role ->
        grants.put(
            "role " + JsonString.quote(role),
            Set.copyOf(((AuthResult.Permissions) permissions.next()).permissions())));
    return grants;
  }

  private static List<String> names(Side side, AuthRequest request) throws InterruptedException {
    return ((AuthResult.Names) side.await(execute(side, request))).names();
  }

  private static CompletionStage<AuthResult> execute(Side side, AuthRequest request) {
    return side.store().auth().execute(LOCAL, request);
  }

  private static Optional<Status> findStatus(Side side) throws InterruptedException {
    try {
      var status = (AuthResult.Status) side.await(execute(side, new AuthRequest.Status()));
      return Optional.of(new Status(status.enabled(), status.authRevision()));
    } catch (StepFailure failure) {
      if (failure.reason() instanceof Reason.NotBuiltIn) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  private static Saved download(Side side, Shown shown) throws IOException, InterruptedException {
    var _ = side.revision(); // The member has then applied all completed changes.
    try (FileChannel file = ScratchFile.open(Path.of(""));
        BackupStream backup = side.awaitScan(side.store().maintenance().backup(LOCAL))) {
      OutputStream out = Channels.newOutputStream(file);
      for (var chunk = side.awaitScan(backup.next());
          !chunk.last();
          chunk = side.awaitScan(backup.next())) {
        out.write(chunk.data().array(), chunk.data().offset(), chunk.data().length());
      }
      DatabaseReader database = DatabaseReader.open(new BackupFile(file));
      Map<String, Bytes> hashes = new TreeMap<>();
      for (BucketEntries users = database.entries("authUsers"); users.next(); ) {
        UserRecord user = UserRecord.decode(users.value());
        hashes.put(user.name(), user.password().compact());
      }
      return new Saved(shown, Backup.open(database).authEnabled(), hashes);
    }
  }
}
