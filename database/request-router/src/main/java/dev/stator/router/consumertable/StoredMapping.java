package dev.stator.router.consumertable;

import java.util.Collections;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * A mapping with all that its item holds.
 *
 * @param transition the state until the consumer has applied the mapping's revision
 * @param version rises with each write by a client, also with one of tags
 */
public record StoredMapping(
        Mapping mapping,
        SequencedMap<String, String> tags,
        long createdAtMillis,
        long modifiedAtMillis,
        State transition,
        long version,
        MappingProgress progress) {

    /** The states of Lambda's API. Their names are stored. */
    public enum State {
        CREATING,
        ENABLING,
        ENABLED,
        DISABLING,
        DISABLED,
        UPDATING,
        DELETING
    }

    public StoredMapping {
        tags = Collections.unmodifiableSequencedMap(new TreeMap<>(tags));
    }

    /** Returns a new mapping, whose revision must be 1. */
    public static StoredMapping created(
            Mapping mapping, SequencedMap<String, String> tags, long nowMillis) {
        return new StoredMapping(
                mapping, tags, nowMillis, nowMillis, State.CREATING, 1, MappingProgress.NONE);
    }

    /** Returns the next revision. */
    public StoredMapping revised(MappingSettings settings, State next, long nowMillis) {
        Mapping revised =
                new Mapping(
                        mapping.uuid(),
                        mapping.accountId(),
                        mapping.region(),
                        mapping.stream(),
                        mapping.startingPosition(),
                        settings,
                        mapping.revision() + 1);
        return new StoredMapping(
                revised, tags, createdAtMillis, nowMillis, next, version + 1, progress);
    }

    public StoredMapping tagged(SequencedMap<String, String> all) {
        return new StoredMapping(
                mapping, all, createdAtMillis, modifiedAtMillis, transition, version + 1, progress);
    }

    /** Whether the consumer is to remove the cursors and then the mapping. It changes no more. */
    public boolean isDeleting() {
        return transition == State.DELETING;
    }

    public State state() {
        if (isDeleting()) {
            return State.DELETING;
        }
        if (progress.stopReason().isPresent()) {
            return State.DISABLED;
        }
        if (mapping.revision() > progress.appliedRevision()) {
            return transition;
        }
        return mapping.settings().isEnabled() ? State.ENABLED : State.DISABLED;
    }
}
