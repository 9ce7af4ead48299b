package dev.stator.storageengine.wal;

import org.jspecify.annotations.Nullable;

/** The type of a WAL frame. The codes are part of the format; 0 is never one of them. */
enum FrameKind {
    /** A record of a group. */
    RECORD(1),
    /** A record of a group that supersedes those before it. */
    RESET(2),
    /** The group was removed from this node. No payload. */
    FORGET(3),
    /** Everything before this frame had been synced when it was written. No payload. */
    SYNC_POINT(4),
    /**
     * A sync point that ends its segment. The group field has the next segment's number. No
     * payload.
     */
    SEAL(5),
    /** Releases the segments before the one whose number is in the group field. No payload. */
    TRUNCATE(6);

    private static final FrameKind[] BY_CODE = byCode();

    final byte code;

    FrameKind(int code) {
        this.code = (byte) code;
    }

    private static FrameKind[] byCode() {
        FrameKind[] kinds = new FrameKind[values().length + 1];
        for (FrameKind kind : values()) {
            kinds[kind.code] = kind;
        }
        return kinds;
    }

    static @Nullable FrameKind of(byte code) {
        return code > 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }

    boolean hasPayload() {
        return this == RECORD || this == RESET;
    }
}
