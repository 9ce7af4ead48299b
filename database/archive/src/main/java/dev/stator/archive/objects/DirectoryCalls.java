package dev.stator.archive.objects;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the {@link StoreCalls} to one directory, which may be a mount that hangs. Such a call cannot
 * be cancelled, so each has its own thread, which an aborted step abandons. Any thread may call.
 */
public final class DirectoryCalls {
    /**
     * While this many calls are abandoned, no other one begins. A cluster has fewer unfinished
     * jobs, and a call holds little of its {@link CallBuffer}.
     */
    static final int ABANDONED_MAX = 400;

    /** Whether each abandoned call is still running, by the name of its file. */
    private final Map<String, AtomicBoolean> abandoned = new ConcurrentHashMap<>();

    /**
     * Fails at once while an earlier call for this name hangs. So one file takes one thread, and no
     * late write replaces a newer one.
     */
    public <T> T execute(String name, StoreCalls.Call<T> call) throws IOException {
        abandoned.values().removeIf(isRunning -> !isRunning.get());
        if (abandoned.containsKey(name) || abandoned.size() >= ABANDONED_MAX) {
            throw new IOException(
                    "the directory hangs: an earlier call has not returned, so "
                            + name
                            + " is not read or written");
        }
        AtomicBoolean isRunning = new AtomicBoolean();
        try {
            return StoreCalls.execute(
                    () -> {
                        isRunning.set(true);
                        try {
                            return call.call();
                        } finally {
                            isRunning.set(false);
                        }
                    },
                    Thread.ofPlatform().daemon().name("directory-call"));
        } catch (InterruptedIOException e) {
            abandoned.put(name, isRunning);
            throw e;
        }
    }
}
