// SPDX-License-Identifier: Apache-2.0
/**
 * Tests the gRPC transport against the published transport contract, and the conformance kit
 * against faulty transports.
 *
 * <p>This package must not depend on the transport's internals. Start reading at {@link
 * io.cairn.apigrpc.conformance.GrpcFixture}.
 */
@NullMarked
package io.cairn.apigrpc.conformance;

import org.jspecify.annotations.NullMarked;
