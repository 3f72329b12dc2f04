// SPDX-License-Identifier: Apache-2.0
/**
 * The methods of etcd's API. Each decodes its requests, calls the store and writes the responses.
 * This package does not depend on listeners. Start reading at {@link
 * io.cairn.apigrpc.service.EtcdServices}.
 */
@NullMarked
package io.cairn.apigrpc.service;

import org.jspecify.annotations.NullMarked;
