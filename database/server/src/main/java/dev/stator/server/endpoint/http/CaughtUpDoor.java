package dev.stator.server.endpoint.http;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves {@code GET /caught-up}, which needs no credentials. Where the port serves several regions,
 * all must have caught up, unless {@code ?region=} names one.
 */
record CaughtUpDoor(List<PeerAccess> peers) {
    private static final String PATH = "/caught-up";
    private static final String OF_REGION = PATH + "?region=";

    static boolean takes(RequestTarget target) {
        return target.pathAndQuery().equals(PATH) || target.pathAndQuery().startsWith(OF_REGION);
    }

    /** Returns why a region has not caught up; empty if all have. */
    CompletableFuture<Optional<String>> obstacle(RequestTarget target) {
        String asked = target.pathAndQuery();
        return peers.stream()
                .filter(peer ->
                        asked.equals(PATH)
                                || asked.equals(OF_REGION + peer.keys().getFirst().toRegion()))
                .map(peer -> peer.obstacle().get())
                .reduce((one, other) ->
                        one.thenCombine(other, (first, second) -> first.or(() -> second)))
                .orElseGet(() ->
                        CompletableFuture.completedFuture(
                                Optional.of("it has no link to another region")));
    }
}
