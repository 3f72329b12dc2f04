// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the founders of a new cluster in DNS or in a registry, and compares peer URLs.
 *
 * <p>Creating the cluster does not belong in this package. Start reading at {@link
 * io.cairn.server.discovery.FounderDiscovery}.
 */
@NullMarked
package io.cairn.server.discovery;

import org.jspecify.annotations.NullMarked;
