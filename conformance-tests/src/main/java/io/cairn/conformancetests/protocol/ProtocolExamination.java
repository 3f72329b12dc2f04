// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import io.cairn.conformancetests.internal.Timeouts;
import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.Report;
import io.cairn.conformancetests.report.Rule;
import io.cairn.conformancetests.report.TestsRule;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether a cluster implements etcd's v3 API.
 *
 * <p>If several endpoints are given, the tests are assigned to them round-robin. A rule that
 * involves several members is then tested on more than one endpoint. Not thread-safe.
 */
public final class ProtocolExamination {
  /** The rule classes, in the order in which the report lists them. The slow classes come last. */
  private static final List<Class<?>> SUITES =
      List.of(
          PutRules.class,
          RangeRules.class,
          RangeOrderRules.class,
          RangeStreamRules.class,
          DeleteRules.class,
          TxnRules.class,
          TxnCompareRules.class,
          TxnKeysRules.class,
          CompactRules.class,
          WatchRules.class,
          WatchEventRules.class,
          WatchStreamRules.class,
          LeaseRules.class,
          LeaseExpiryRules.class,
          MaintenanceRules.class,
          AlarmRules.class,
          ClusterRules.class,
          AuthRules.class,
          PermissionRules.class,
          LockRules.class,
          ElectionRules.class,
          HeaderRules.class,
          LimitRules.class,
          HistoryRules.class);

  /** The API rules that a black-box test cannot check within a few minutes. */
  private static final List<Rule> UNTESTED =
      List.of(
          Rule.must("WATCH-90", "watchers with progress_notify get progress notifications")
              .withUntested("the usual interval is ten minutes"),
          Rule.must("FORM-90", "a call that requires a leader is refused without one")
              .withUntested("the kit cannot isolate a member"),
          Rule.must("CLUSTER-90", "members can be added, promoted, updated and removed")
              .withUntested("it would change the cluster under test"));

  private final List<String> urls;
  private boolean shared;
  private ClientTls tls = ClientTls.DEFAULT;
  private @Nullable Login login;
  private Consumer<String> steps = line -> {};
  private Duration timeout = Timeouts.EVENT;
  private List<String> only = List.of();
  private Consumer<String> progress = line -> {};

  /**
   * Creates an examination of a cluster. {@code urls} lists the URLs of its members, such as {@code
   * http://127.0.0.1:2379}.
   */
  public ProtocolExamination(List<String> urls) {
    this.urls = List.copyOf(urls);
  }

  /**
   * Declares that other clients use the store. Tests that need exclusive use of the store are then
   * skipped.
   */
  public ProtocolExamination sharingTheStore() {
    shared = true;
    return this;
  }

  /** Sets the TLS settings for connecting to the members. */
  public ProtocolExamination tls(ClientTls settings) {
    tls = settings;
    return this;
  }

  /**
   * Sets the credentials to use if authentication is enabled. The user must have the role {@code
   * root}.
   */
  public ProtocolExamination login(String user, String password) {
    login = new Login(user, password);
    return this;
  }

  /** Reports the start of each group of rules to {@code listener}, on the test's thread. */
  public ProtocolExamination tellingSteps(Consumer<String> listener) {
    steps = listener;
    return this;
  }

  /**
   * Sets the time to wait for expected events. The default is 20 s, or {@code
   * -Dcairn.event.seconds}.
   */
  public ProtocolExamination patience(Duration wanted) {
    timeout = wanted;
    return this;
  }

  /** Tests only these rules; all others are reported as not tested. */
  public ProtocolExamination only(List<String> rules) {
    for (String rule : rules) {
      if (catalogue().findRule(rule).isEmpty()) {
        throw new IllegalArgumentException("the protocol kit has no rule '" + rule + "'");
      }
    }
    only = List.copyOf(rules);
    return this;
  }

  /** Reports each failure to {@code listener} immediately, on the test's thread. */
  public ProtocolExamination telling(Consumer<String> listener) {
    progress = listener;
    return this;
  }

  /**
   * Runs the tests.
   *
   * @throws CannotRunException if a member does not respond
   */
  public Report run() throws CannotRunException {
    try (Members members =
        Members.connect(urls, new RunContext(shared, timeout, only, tls, login))) {
      Examination examination =
          new Examination(catalogue(), String.join(" ", urls))
              .given(Members.class, members)
              .parameter("version", members.version())
              .parameter("store", shared ? "shared" : "own")
              .parameter("authentication", members.authenticates() ? "enabled" : "disabled")
              .parameter("client certificate", tls.certFile() == null ? "none" : "presented")
              .tellingSteps(steps)
              .telling(progress);
      Differences.of(members.version()).forEach(examination::explain);
      return examination.run(SUITES);
    }
  }

  /** Returns all rules, in the order in which the report lists them. */
  public static Catalogue catalogue() {
    List<Rule> rules = new ArrayList<>();
    for (Class<?> suite : SUITES) {
      methods(suite)
          .sorted(
              Comparator.comparing(ProtocolExamination::word)
                  .thenComparingInt(ProtocolExamination::number))
          .forEach(method -> rules.add(rule(method)));
    }
    rules.addAll(UNTESTED);
    return new Catalogue("protocol", rules);
  }

  private static Stream<Method> methods(Class<?> suite) {
    return Arrays.stream(suite.getDeclaredMethods())
        .filter(method -> method.isAnnotationPresent(RuleText.class));
  }

  private static Rule rule(Method method) {
    RuleText ruleText = method.getAnnotation(RuleText.class);
    String id = id(method);
    return new Rule(id, ruleText.demand(), ruleText.value(), "");
  }

  private static String id(Method method) {
    return method.getAnnotation(TestsRule.class).value()[0];
  }

  private static String word(Method method) {
    return id(method).replaceAll("-\\d+$", "");
  }

  private static int number(Method method) {
    return Integer.parseInt(id(method).replaceAll("^.*-", ""));
  }
}
