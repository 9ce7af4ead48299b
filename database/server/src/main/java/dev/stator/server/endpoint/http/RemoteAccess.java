package dev.stator.server.endpoint.http;

import dev.stator.server.security.signature.LinkKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What one other region may ask of a region behind this port.
 *
 * @param keys one for each secret that is accepted, at least one. All have the same ID
 * @param allows tests an account
 * @param gate returns what completes if a call may pass now, and else fails with an ApiException
 * @param lagReason returns why the region has not caught up with its peers; empty if it has
 */
public record RemoteAccess(
        List<LinkKey> keys,
        Predicate<String> allows,
        Supplier<CompletableFuture<?>> gate,
        Supplier<CompletableFuture<Optional<String>>> lagReason) {}
