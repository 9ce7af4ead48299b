package dev.stator.server.network.rpc;

import dev.stator.bootstrap.formation.StartCheckMessage.Activity;
import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether a process runs at the other end of a connection. An open connection does not
 * prove that, because a machine that loses power closes nothing. Frames that arrive later do.
 */
final class ActivityMonitor {
    private static final long POLL_MILLIS = 100;

    /** Frames of the first polls do not count: a process may have sent them before it ended. */
    private static final int POLLS_IGNORED = 4;

    /** The polls that count last longer than the time between two keep-alive frames. */
    private static final int POLLS_MAX = 16;

    private final Channel channel;

    /** Owned by the channel's event loop. */
    private long frames;

    ActivityMonitor(Channel channel) {
        this.channel = channel;
    }

    /** Called by the channel's event loop for every frame. */
    void frameArrived() {
        frames++;
    }

    /**
     * Checks whether the other end still sends. The result completes on the channel's event loop,
     * within two seconds. Any thread may call it.
     */
    CompletableFuture<Activity> observe() {
        CompletableFuture<Activity> activity = new CompletableFuture<>();
        channel.eventLoop().execute(() -> poll(0, frames, activity));
        return activity;
    }

    private void poll(int polls, long framesBefore, CompletableFuture<Activity> activity) {
        if (!channel.isActive()) {
            activity.complete(Activity.DISCONNECTED);
        } else if (polls > POLLS_IGNORED && frames > framesBefore) {
            activity.complete(Activity.RUNNING);
        } else if (polls == POLLS_MAX) {
            activity.complete(Activity.UNRESPONSIVE);
        } else {
            long framesNow = frames;
            var _ =
                    channel.eventLoop()
                            .schedule(
                                    () -> poll(polls + 1, framesNow, activity),
                                    POLL_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
    }
}
