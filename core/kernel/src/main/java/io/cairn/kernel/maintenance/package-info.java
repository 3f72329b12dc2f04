// SPDX-License-Identifier: Apache-2.0
/**
 * The services for operators: alarms and the quota, status, hashes, backup, automatic compaction.
 *
 * <p>Alarms are replicated state; the other services only read published state, engine views and
 * the registries of the other packages. Nothing here knows how requests change keys. Start at
 * {@link io.cairn.kernel.maintenance.MaintenanceFacade}.
 */
@NullMarked
package io.cairn.kernel.maintenance;

import org.jspecify.annotations.NullMarked;
