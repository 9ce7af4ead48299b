package dev.stator.archive.importexport;

import dev.stator.archive.jobs.JobFailedException;
import dev.stator.interchange.DisplayText;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ImportExportFailure;

/** A bucket cannot be used as a job needs it. The client sees the code and the message. */
public final class BucketException extends JobFailedException {
    private static final long serialVersionUID = 1L;

    public BucketException(String code, String message) {
        super(new ImportExportFailure(code, message).toString());
    }

    public static BucketException denied(String message) {
        return new BucketException(ImportExportFailure.ACCESS_DENIED, message);
    }

    public static BucketException changed(String key) {
        return new BucketException(
                ImportExportFailure.BUCKET_ERROR,
                "The object '"
                        + DisplayText.text(key)
                        + "' was replaced or deleted while it was read");
    }

    /** Refuses a key that could lead out of its bucket. */
    public static void checkKey(String key) throws BucketException {
        if (!BucketPath.isPlainKey(key)) {
            throw denied(
                    "The key '"
                            + DisplayText.text(key)
                            + "' has an empty part, a part '.' or '..', a backslash or a control character");
        }
    }
}
