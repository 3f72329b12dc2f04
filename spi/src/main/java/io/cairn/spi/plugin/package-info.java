// SPDX-License-Identifier: Apache-2.0
/**
 * How plugins describe themselves, declare their options and get the services of a member.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>P1 A descriptor is a constant: it is the same for every instance and every call.
 *   <li>P2 {@link PluginDescriptor#SPI_VERSION} is a compile-time constant, so a plugin that writes
 *       it into its descriptor carries the version that it was compiled against. The server refuses
 *       any other version, with a message that names both versions.
 *   <li>P3 A plugin offers only the capabilities that it lists; using another one is refused as the
 *       contract of its interface says.
 *   <li>P4 A name is lower-case letters, digits and hyphens, as in the configuration.
 *   <li>P5 A plugin's jar lists its class in {@code META-INF/services/io.cairn.spi.plugin.Plugin},
 *       so that {@link java.util.ServiceLoader} finds it. A storage backend may be listed under the
 *       name of {@code StorageBackend} instead.
 *   <li>P6 The constructor of a plugin does nothing. One plugin object may create parts for several
 *       members in one process.
 *   <li>P7 No two plugins declare the same option. An option's name should begin with the name of
 *       its plugin. Cairn never declares a name that begins with {@code plugin-}. If a later
 *       release declares another name that a plugin has, the server refuses to start with it.
 *   <li>P8 A plugin gets everything that it needs from its {@link PluginContext}. If it cannot
 *       create its part, it throws an unchecked exception with a message for the operator.
 *   <li>P9 If a part implements {@code MetricSource} or {@link HealthCheck}, the server publishes
 *       its metrics or its health from the moment that it is created.
 *   <li>P10 A {@linkplain Option#protecting() protecting option} that the operator has set reaches
 *       its plugin, or the server does not start. The plugin applies it, or refuses it in {@link
 *       Plugin#check}.
 * </ul>
 */
@NullMarked
package io.cairn.spi.plugin;

import org.jspecify.annotations.NullMarked;
