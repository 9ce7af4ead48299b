package dev.stator.archive.importexport;

import dev.stator.protocol.importexport.ImportExportFailure;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.FileProgress;
import dev.stator.protocol.jobs.FileProgress.Position;
import dev.stator.protocol.jobs.JobPart;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists the objects of an import, and divides them into parts. A compressed object cannot be
 * entered in the middle, so none is cut.
 */
final class ImportObjects {
    /** The quota of DynamoDB. */
    static final int OBJECTS_MAX = 50_000;

    private final ImportExportSpec spec;
    private final Bucket bucket;

    ImportObjects(ImportExportSpec spec, Bucket bucket) {
        this.spec = spec;
        this.bucket = bucket;
    }

    List<Bucket.Listed> page(String after) throws IOException {
        String prefix = spec.path().keyPrefix();
        List<Bucket.Listed> page = bucket.list(prefix, after);
        if (spec instanceof ImportExportSpec.ObjectImport
                && page.stream().anyMatch(object -> !object.key().equals(prefix))) {
            throw new BucketException(
                    ImportExportFailure.ACCESS_DENIED,
                    "Other objects have the prefix too, but the caller's policies allow s3:GetObject only on the object whose key is the prefix");
        }
        return page;
    }

    static void checkCount(long objects) throws BucketException {
        if (objects > OBJECTS_MAX) {
            throw new BucketException(
                    ImportExportFailure.LIMIT_EXCEEDED,
                    "The prefix has more than " + OBJECTS_MAX + " objects");
        }
    }

    /** Returns parts of about equal size. It lists twice, so that it holds only one page. */
    List<JobPart> parts(JobScope.Dividing bounds) throws IOException {
        long[] totalBytes = {0};
        forEach(object -> totalBytes[0] += object.sizeBytes());
        long partBytes =
                Math.max(bounds.partBytesMin(), Math.ceilDiv(totalBytes[0], bounds.partsMax()));
        List<JobPart> parts = new ArrayList<>();
        if (totalBytes[0] > partBytes) {
            forEach(object ->
                    add(
                            object,
                            parts,
                            parts.size() < bounds.partsMax() ? partBytes : Long.MAX_VALUE));
        }
        return parts;
    }

    /** Adds an object to the last part, or to a new one if that has this size. */
    private static void add(Bucket.Listed object, List<JobPart> parts, long partBytes) {
        String after = "";
        long bytes = object.sizeBytes();
        if (!parts.isEmpty()
                && parts.getLast().progress().files().position().bytesTotal() < partBytes) {
            Position start = parts.removeLast().progress().files().position();
            after = start.key();
            bytes += start.bytesTotal();
        } else if (!parts.isEmpty()) {
            after = ((JobScope.ObjectsUpTo) parts.getLast().scope()).lastKey();
        }
        FileProgress start =
                new FileProgress(
                        0,
                        new Position(after, "", FileProgress.ALL_RECORDS, 0, 0, bytes),
                        0,
                        0,
                        "");
        parts.add(
                new JobPart(
                        new JobScope.ObjectsUpTo(object.key()),
                        new JobProgress(Optional.empty(), 0, 0, start),
                        false));
    }

    private void forEach(Consumer<Bucket.Listed> action) throws IOException {
        long objects = 0;
        for (List<Bucket.Listed> page = page(""); ; page = page(page.getLast().key())) {
            objects += page.size();
            checkCount(objects);
            page.forEach(action);
            if (page.size() < Bucket.LIST_MAX) {
                return;
            }
        }
    }
}
