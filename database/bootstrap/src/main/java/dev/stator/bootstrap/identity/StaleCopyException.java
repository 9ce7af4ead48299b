package dev.stator.bootstrap.identity;

import java.io.IOException;

/**
 * Other nodes have found that a data directory lacks incarnations of its node. It must not vote
 * again.
 */
public final class StaleCopyException extends IOException {
    private static final long serialVersionUID = 1L;

    public StaleCopyException(String finding) {
        super("it is an older copy, or its node has run on another directory since: " + finding);
    }
}
