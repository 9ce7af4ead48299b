package dev.stator.server.faults;

import dev.stator.server.endpoint.http.ApiCall;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the requests of an account one after the other. A paused index needs that: it learns what a
 * write has replaced only from the answer, so no read or write may come between. Any thread may use
 * it.
 */
final class Turns {
    /** After this the next request begins, whatever has become of the one before. */
    private static final int TURN_SECONDS_MAX = 5;

    private final Map<String, CompletableFuture<Boolean>> lastByAccount = new ConcurrentHashMap<>();

    /**
     * Runs in the call's event loop, and so does the handler.
     *
     * @param own completes when the call's operation has ended
     */
    void take(ApiCall call, CompletableFuture<Boolean> own, Consumer<ApiCall> handler) {
        String accountId = call.caller().accountId();

        CompletableFuture<Boolean> before = lastByAccount.put(accountId, own);
        var _ = own.thenRun(() -> lastByAccount.remove(accountId, own));
        Runnable begin =
                () -> {
                    if (call.isOver()) {
                        own.complete(false);
                        call.failOnPurpose(); // Nobody gets it, and it frees the request's memory.
                    } else {
                        var _ = own.completeOnTimeout(false, TURN_SECONDS_MAX, TimeUnit.SECONDS);
                        handler.accept(call);
                    }
                };
        if (before == null) {
            begin.run();
        } else {
            call.awaitsLeader();
            var _ = before.thenRun(() -> call.eventLoop().execute(begin));
        }
    }
}
