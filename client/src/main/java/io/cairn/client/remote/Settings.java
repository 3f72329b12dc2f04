// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.opentelemetry.api.OpenTelemetry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a connection.
 *
 * @param tls is called with the server's name for each new connection to a secure endpoint, and may
 *     block
 * @param serverName replaces the host of each endpoint in TLS
 * @param workers runs what may block: name lookups, files, and the source of tokens
 */
public record Settings(
    List<Endpoint> endpoints,
    Function<String, SSLContext> tls,
    @Nullable String serverName,
    Credentials credentials,
    Duration timeout,
    OpenTelemetry telemetry,
    Executor workers,
    Log log) {}
