package dev.stator.tools.gameday;

import dev.stator.model.admin.ControlCall.ListedEvent;

/**
 * One line of a scenario's timeline.
 *
 * @param millis when it was seen, from the start of the scenario
 * @param kind of a problem of the health check, or the name of an alarm; else empty
 * @param node that a problem is about; else empty
 */
record TimelineEntry(long millis, Source source, String kind, String node, String text) {
    enum Source {
        /** What the game day itself did or found. */
        GAME,
        HEALTH,
        EVENT,
        ALARM,
        READY,
        /** Another answer of {@code stator admin}, which shows the fault. */
        ADMIN
    }

    boolean isProblem(String ofKind) {
        return source == Source.HEALTH && kind.equals(ofKind);
    }

    /** Returns whether the health check or an event reports this node as down. */
    boolean reportsDown(String name) {
        return (isProblem("AWAY") && node.equals(name))
                || (source == Source.EVENT && text.contains(ListedEvent.ofNodeDown(name)));
    }
}
