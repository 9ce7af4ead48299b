package dev.stator.server.monitoring.slow;

/** What a request spends its time on. The manual's page on slow requests explains each. */
public enum Stage {
    ROUTER_QUEUE,
    ROUTER,
    NETWORK,
    NODE_QUEUE,
    LOCK,
    DISK,
    FOLLOWERS,
    RETRY,
    NO_ANSWER,
    PAUSE
}
