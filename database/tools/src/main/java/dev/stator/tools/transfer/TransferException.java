package dev.stator.tools.transfer;

/** Why a transfer cannot go on, in words for the person who started it. */
public final class TransferException extends Exception {
    private static final long serialVersionUID = 1L;

    public TransferException(String message) {
        super(message);
    }

    public TransferException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The server has answered in a form that the API does not have. */
    static TransferException ofAnswer(String flaw) {
        return new TransferException("an invalid answer: " + flaw);
    }
}
