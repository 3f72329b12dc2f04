// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;
import org.junit.platform.commons.support.ReflectionSupport;

/** Replaces JUnit's single call of a {@link RaceTest} with a search among its schedules. */
final class RaceExtension extends TypeBasedParameterResolver<Threads>
    implements InvocationInterceptor {
  /** JUnit requires an argument for the call that is skipped. */
  @Override
  public Threads resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return new Threads(new TreeSet<>());
  }

  @Override
  public void interceptTestMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context) {
    invocation.skip();
    Method method = call.getExecutable();
    RaceTest test = Objects.requireNonNull(method.getAnnotation(RaceTest.class));
    Set<String> lanes =
        ScheduleSearch.run(
            test.schedules() * Integer.getInteger("cairn.races.factor", 1),
            threads ->
                ReflectionSupport.invokeMethod(
                    method, ReflectionSupport.newInstance(call.getTargetClass()), threads));
    assertThat(test.lanes()).as("the lanes that must run").allMatch(lanes::contains);
  }
}
