package dev.stator.tools.client;

import java.io.IOException;

/** Thrown for a response that this client cannot parse. */
public final class MalformedAnswerException extends IOException {
    private static final long serialVersionUID = 1L;

    public MalformedAnswerException(String message) {
        super(message);
    }
}
