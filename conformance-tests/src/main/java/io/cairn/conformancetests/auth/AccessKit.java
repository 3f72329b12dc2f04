// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import io.cairn.conformancetests.report.FixtureKit;
import io.cairn.conformancetests.report.Report;
import java.util.function.Consumer;

/** Examines access control in a jar, with a fixture in the same jar. */
public final class AccessKit extends FixtureKit<AccessFixture> {
  /** Called by the runner. */
  public AccessKit() {
    super("auth", "access control", AccessFixture.class, AccessFixture::open);
  }

  @Override
  protected Report examine(String title, AccessFixture fixture, Consumer<String> progress) {
    return new AccessExamination(title, fixture).telling(progress).run();
  }
}
