// SPDX-License-Identifier: Apache-2.0
package io.cairn.lanecheck;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Records each call from a wrong lane, and fails the test afterwards. An exception at the call
 * would only stop a member, which many tests expect. {@link Weaver} inserts the calls of the static
 * methods. JUnit creates this class before it loads a test.
 */
public final class LaneCheck
    implements LauncherSessionListener, AfterEachCallback, AfterAllCallback {
  /** A lane as which a thread acts, in addition to the {@code outer} ones. */
  private record Role(String lane, @Nullable Role outer) {}

  // Null outside lanes, where nothing is checked, so that a unit test can call any class.
  private static final ThreadLocal<@Nullable Role> ROLE = new ThreadLocal<>();
  private static final ConcurrentSkipListMap<String, Throwable> FAULTS =
      new ConcurrentSkipListMap<>();

  static {
    ByteBuddyAgent.install().addTransformer(new Weaver());
  }

  /**
   * Returns a task that runs {@code task} as the given lane alone. A tool's {@code caller} is not
   * checked.
   */
  public static Runnable on(String lane, Runnable task) {
    // The peer network's lane is the event loop of its connections.
    Role outer =
        lane.equals("peer-network") ? new Role("event loop of the connection", null) : null;
    return () -> {
      Role before = ROLE.get();
      ROLE.set(lane.equals("caller") ? null : new Role(lane, outer));
      try {
        task.run();
      } finally {
        ROLE.set(before);
      }
    };
  }

  /** Lets this thread also act as {@code lane}, until {@link #endActing}. */
  public static void actAs(String lane) {
    Role role = ROLE.get();
    ROLE.set(role == null ? null : new Role(lane, role));
  }

  /** Undoes the last {@link #actAs}. */
  public static void endActing() {
    Role role = ROLE.get();
    ROLE.set(role == null ? null : role.outer);
  }

  /** Checks a call of {@code method}, which belongs to the lane {@code owner}. */
  public static void enter(String owner, String method) {
    for (Role role = ROLE.get(); role != null; role = role.outer) {
      if (role.lane.equals(owner) || role.lane.equals("any")) {
        return;
      }
      if (role.outer == null) {
        String fault = method + " belongs to '" + owner + "', but ran on '" + role.lane + "'";
        FAULTS.computeIfAbsent(fault, text -> new AssertionError(text));
      }
    }
  }

  static void record(String fault, Throwable cause) {
    FAULTS.put(fault, cause);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Map<String, Throwable> found = FAULTS.clone();
    if (!found.isEmpty()) {
      FAULTS.keySet().removeAll(found.keySet());
      AssertionError failure = new AssertionError(String.join("\n", found.keySet()));
      found.values().forEach(failure::addSuppressed);
      throw failure;
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    afterEach(context);
  }
}
