// SPDX-License-Identifier: Apache-2.0
/**
 * The Java API for applications that use a cluster of Cairn or etcd, or a store in their own JVM.
 *
 * <p>Start reading at {@link io.cairn.client.CairnClient}. This package is built on the SPI's
 * {@link io.cairn.spi.store.StoreService}, so it works alike with a connection, with every
 * distribution and with test stores. Application code never runs on a thread of the store, and may
 * therefore block.
 */
@NullMarked
package io.cairn.client;

import org.jspecify.annotations.NullMarked;
