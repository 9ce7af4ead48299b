package dev.stator.tools.importexport;

/** Thrown if an import, export or tail cannot continue. The message is for the user. */
public final class ImportExportException extends Exception {
    private static final long serialVersionUID = 1L;

    public ImportExportException(String message) {
        super(message);
    }

    public ImportExportException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The server has answered in a form that the API does not have. */
    static ImportExportException ofAnswer(String problem) {
        return new ImportExportException("an invalid answer: " + problem);
    }
}
