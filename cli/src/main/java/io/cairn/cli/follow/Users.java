// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.cli.command.ToolException;
import io.cairn.cli.snapshot.BackupFile;
import io.cairn.cli.snapshot.ScratchFile;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.backup.BucketEntries;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.restore.Backup;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.text.JsonString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Compares the users and roles of both clusters. Their changes have no events, and so are not
 * replayed.
 */
record Users(Side source, Side target) {
  private static final String REMEDY =
      "; repeat each change of users and roles on the target, or restore it from a new backup";

  /** The auth revision counts all changes, and is the only sign of a changed password. */
  private record Status(boolean isEnabled, long revision) {}

  /** Returns the first difference that the API shows. etcd 3.4 does not show its auth revision. */
  Optional<String> findDifference() throws InterruptedException {
    Map<String, Set<?>> original = grants(source);
    Map<String, Set<?>> copy = grants(target);
    for (String name : Stream.concat(original.keySet().stream(), copy.keySet().stream()).toList()) {
      if (!Objects.equals(original.get(name), copy.get(name))) {
        return Optional.of(name + " differs between the source and the target" + REMEDY);
      }
    }
    Optional<Status> expected = findStatus(source);
    Optional<Status> actual = findStatus(target);
    return original.isEmpty() || expected.isEmpty() || actual.isEmpty()
        ? Optional.empty()
        : findDifference(expected.get(), actual.get());
  }

  void requireEqual() throws ToolException, InterruptedException {
    refuse(findDifference());
  }

  /**
   * Compares the auth revisions. That of etcd 3.4 is read from a backup, which takes too long to be
   * done under the fence.
   */
  void requireEqualPasswords() throws ToolException, InterruptedException {
    if (!names(source, new AuthRequest.UserList()).isEmpty()) {
      refuse(findDifference(status(source), status(target)));
    }
  }

  private static void refuse(Optional<String> difference) throws ToolException {
    if (difference.isPresent()) {
      throw new ToolException(difference.get());
    }
  }

  private static Optional<String> findDifference(Status expected, Status actual) {
    if (expected.isEnabled() != actual.isEnabled()) {
      return Optional.of(
          "authentication is enabled only on the "
              + (expected.isEnabled() ? "source" : "target")
              + REMEDY);
    }
    return expected.equals(actual)
        ? Optional.empty()
        : Optional.of(
            "a user, role or password has changed: the auth revision is %d on the source and %d on the target%s"
                .formatted(expected.revision(), actual.revision(), REMEDY));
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

  private static Status status(Side side) throws ToolException, InterruptedException {
    Optional<Status> shown = findStatus(side);
    if (shown.isPresent()) {
      return shown.get();
    }
    try (FileChannel file = ScratchFile.open(Path.of(""));
        BackupStream backup = side.await(side.scans().maintenance().backup(LOCAL))) {
      OutputStream out = Channels.newOutputStream(file);
      for (var chunk = side.await(backup.next());
          !chunk.last();
          chunk = side.await(backup.next())) {
        out.write(chunk.data().array(), chunk.data().offset(), chunk.data().length());
      }
      return read(DatabaseReader.open(new BackupFile(file)));
    } catch (IOException e) {
      throw new ToolException(
          "cannot compare the users of etcd 3.4, which needs a temporary backup in the working"
              + " directory: "
              + FileFailure.describe(e),
          e);
    }
  }

  private static Status read(DatabaseReader database) throws IOException {
    long revision = 1;
    for (BucketEntries entries = database.entries("auth"); entries.next(); ) {
      if (entries.key().equals(Bytes.utf8("authRevision"))) {
        revision = entries.value().asByteBuffer().getLong();
      }
    }
    return new Status(Backup.open(database).authEnabled(), revision);
  }
}
