package dev.stator.archive.importexport;

import dev.stator.archive.jobs.JobFailedException;
import dev.stator.interchange.Shown;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.TransferFailure;

/** A bucket cannot be used as a job needs it. The client sees the code and the message. */
public final class BucketException extends JobFailedException {
    private static final long serialVersionUID = 1L;

    public BucketException(String code, String message) {
        super(new TransferFailure(code, message).toString());
    }

    public static BucketException denied(String message) {
        return new BucketException(TransferFailure.ACCESS_DENIED, message);
    }

    public static BucketException changed(String key) {
        return new BucketException(
                TransferFailure.BUCKET_ERROR,
                "The object '" + Shown.text(key) + "' was replaced or deleted while it was read");
    }

    /** Refuses a key that could lead out of its bucket. */
    public static void checkKey(String key) throws BucketException {
        if (!BucketPath.isPlainKey(key)) {
            throw denied(
                    "The key '"
                            + Shown.text(key)
                            + "' has an empty part, a part '.' or '..', a backslash or a control character");
        }
    }
}
