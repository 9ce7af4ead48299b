package dev.stator.tools.importexport;

/** The server has refused a request, and would again. */
final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String errorType;

    RefusedException(String errorType, String message) {
        super(message, null, false, false);
        this.errorType = errorType;
    }

    /** The name of the error, such as ResourceNotFoundException. */
    String errorType() {
        return errorType;
    }

    /**
     * Whether the fault is in what the request holds, and not in who sends it or to which table.
     */
    boolean isContentError() {
        return errorType.equals("ValidationException")
                || errorType.equals("SerializationException")
                || errorType.equals("ItemCollectionSizeLimitExceededException");
    }

    /** Whether the policy of the table or the stream has denied the request. */
    boolean isPolicyDenial() {
        return errorType.equals("AccessDeniedException")
                && String.valueOf(getMessage())
                        .contains("explicit deny in a resource-based policy");
    }

    ImportExportException asFailure(String operation) {
        return new ImportExportException(operation + ": " + errorType + ": " + getMessage(), this);
    }
}
