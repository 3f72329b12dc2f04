// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.plugin.Plugin;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each JUnit test its own real store.
 *
 * <pre>{@code
 * @CairnStore
 * class SessionsTest {
 *   @Test
 *   void sessionEndsWithItsLease(TestStore store, Client etcd) {
 *     new Sessions(etcd).open("alice", Duration.ofSeconds(30));
 *     store.advance(Duration.ofSeconds(31));
 *     assertThat(store.get("sessions/alice")).isEmpty();
 *   }
 * }
 * }</pre>
 *
 * <table>
 *   <caption>Where the annotation can be placed</caption>
 *   <tr><th>on</th><th>provides</th></tr>
 *   <tr><td>a test class</td><td>one store per test, for the parameters of test and
 *       lifecycle methods. Nested classes inherit the annotation unless they have their
 * own</td></tr>
 *   <tr><td>a field</td><td>a store for the field and for the parameters of the class; all
 *       tests of the class share the store if the field is static</td></tr>
 *   <tr><td>a parameter</td><td>a separate store for this parameter</td></tr>
 * </table>
 *
 * <table>
 *   <caption>Supported types of fields and parameters</caption>
 *   <tr><th>type</th><th>is</th></tr>
 *   <tr><td>{@link TestStore}</td><td>the store, with methods to advance time and inject
 * faults</td></tr>
 *   <tr><td>{@link io.cairn.client.CairnClient}</td><td>a client for the Java API</td></tr>
 *   <tr><td>{@link java.net.URI}</td><td>its endpoint, for any client</td></tr>
 *   <tr><td>{@link io.cairn.spi.store.StoreService}</td><td>the interface that transports use</td></tr>
 *   <tr><td>{@code io.etcd.jetcd.Client}</td><td>a jetcd client, if jetcd is on the class path</td></tr>
 * </table>
 *
 * <p>Each field or parameter gets a new client. The client is closed after the test, or after the
 * class if the class requested it.
 *
 * <p>A failed test prints the recent requests of its store. Tests may run in parallel.
 */
@Documented
@Inherited
@Target({ElementType.ANNOTATION_TYPE, ElementType.FIELD, ElementType.PARAMETER, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(CairnStoreExtension.class)
public @interface CairnStore {
  /** The number of members: one, three or five. */
  int members() default 1;

  /** Whether all tests of the class, and of its nested classes, share one store. */
  boolean shared() default false;

  /** Whether leases also expire as real time passes, not only through {@link TestStore#advance}. */
  boolean realTime() default false;

  /**
   * Interceptors, routes and extensions that every member runs. Each needs a constructor without
   * parameters, and {@code cairn-server} must be on the class path.
   */
  Class<? extends Plugin>[] plugins() default {};

  /** The options of the {@link #plugins}, each as {@code --name=value}. */
  String[] options() default {};
}
