package dev.stator.tools.rollout;

import java.io.IOException;

/** The rollout can neither go on nor go back, and a retry of the step does not help. */
final class StopException extends IOException {
    private static final long serialVersionUID = 1L;

    StopException(String reason) {
        super(reason);
    }
}
