// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.opentelemetry.api.OpenTelemetry;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The validated settings of a connection.
 *
 * @param tls is called for each new connection to a secure endpoint, and may block
 */
public record Settings(
    List<Endpoint> endpoints,
    Supplier<SSLContext> tls,
    Credentials credentials,
    Duration timeout,
    OpenTelemetry telemetry) {}
