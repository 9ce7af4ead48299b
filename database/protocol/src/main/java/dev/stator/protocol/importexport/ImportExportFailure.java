package dev.stator.protocol.importexport;

import java.util.stream.Stream;

/**
 * Why an export or an import has failed. Its job keeps it as one text.
 *
 * @param code the FailureCode of the API
 */
public record ImportExportFailure(String code, String message) {
    public static final String NO_SUCH_BUCKET = "S3NoSuchBucket";
    public static final String ACCESS_DENIED = "S3AccessDenied";
    public static final String BUCKET_ERROR = "S3Error";
    public static final String ITEM_VALIDATION = "ItemValidationError";
    public static final String LIMIT_EXCEEDED = "LimitExceeded";
    public static final String CANCELLED = "Cancelled";
    public static final String INTERNAL = "InternalError";

    /** The most data files of an export, which is as many as an import reads. */
    public static final int FILES_MAX = 50_000;

    public static final ImportExportFailure TOO_MANY_FILES =
            new ImportExportFailure(
                    LIMIT_EXCEEDED, "The export would have more than " + FILES_MAX + " data files");

    private static final String SEPARATOR = ": ";

    /** Reads {@link #toString}. Any other text is the message of an internal error. */
    public static ImportExportFailure parse(String text) {
        return Stream.of(NO_SUCH_BUCKET, ACCESS_DENIED, BUCKET_ERROR, LIMIT_EXCEEDED)
                .filter(code -> text.startsWith(code + SEPARATOR))
                .map(code ->
                        new ImportExportFailure(
                                code, text.substring(code.length() + SEPARATOR.length())))
                .findFirst()
                .orElse(new ImportExportFailure(INTERNAL, text));
    }

    @Override
    public String toString() {
        return code + SEPARATOR + message;
    }
}
