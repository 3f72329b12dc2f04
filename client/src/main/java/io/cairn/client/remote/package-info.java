// SPDX-License-Identifier: Apache-2.0
/**
 * A {@link io.cairn.spi.store.StoreService} that sends its requests to a cluster of Cairn or etcd.
 * This package is not part of the published API.
 *
 * <p>{@code Router} chooses the member, {@code Exchange} decides what is repeated, and {@code
 * Failure} interprets errors. {@code SharedWatches} and {@code Renewer} own the shared streams. All
 * their state belongs to the client's one event loop.
 */
@NullMarked
package io.cairn.client.remote;

import org.jspecify.annotations.NullMarked;
