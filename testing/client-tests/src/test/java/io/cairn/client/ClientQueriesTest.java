// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.junit.CairnStore;

/** Queries and namespaces on a store in this JVM. */
@CairnStore
final class ClientQueriesTest extends QueriesContract {}
