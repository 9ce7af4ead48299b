package dev.stator.protocol.importexport;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/** The client's parameters of an export or an import. The constants have the names of the API. */
public sealed interface ImportExportSpec {
    BucketPath path();

    Format format();

    default Kind kind() {
        return this instanceof Export ? Kind.EXPORT : Kind.IMPORT;
    }

    /** Returns the parameters that feature level 9 knows. */
    default ImportExportSpec withoutTableKey() {
        return this;
    }

    /** The two directions. */
    enum Kind {
        @Tag(0)
        EXPORT,
        @Tag(1)
        IMPORT
    }

    /** How items are written. No export has CSV. */
    enum Format {
        @Tag(0)
        DYNAMODB_JSON,
        @Tag(1)
        ION,
        @Tag(2)
        CSV
    }

    /** How the objects of an import are compressed. */
    enum Compression {
        @Tag(0)
        GZIP,
        @Tag(1)
        ZSTD,
        @Tag(2)
        NONE
    }

    /** Whether an export has a table's items or its changes. */
    enum ExportType {
        FULL_EXPORT,
        INCREMENTAL_EXPORT
    }

    /** The images in the records of an incremental export. */
    enum View {
        @Tag(0)
        NEW_IMAGE,
        @Tag(1)
        NEW_AND_OLD_IMAGES
    }

    /** How the bucket's server is asked to encrypt. */
    enum SseAlgorithm {
        @Tag(0)
        AES256,
        @Tag(1)
        KMS
    }

    /** The encryption of an export's objects, as far as the request names it. */
    record Sse(Optional<SseAlgorithm> algorithm, Optional<String> keyId) {
        public static final Sse NONE = new Sse(Optional.empty(), Optional.empty());
    }

    /**
     * @param fromMillis the first millisecond whose changes are exported
     */
    record Increment(@Signed long fromMillis, View view) {}

    /**
     * @param namesType whether the request had an ExportType; only then its description has one
     * @param atMillis the ExportTime, or the ExportToTime of an increment; empty for the present
     */
    @Tag(0)
    record Export(
            BucketPath path,
            Format format,
            boolean namesType,
            @Signed Optional<Long> atMillis,
            Optional<Increment> increment,
            Sse sse,
            ExportFilter filter)
            implements ImportExportSpec {
        /** Returns this export with another start time, if it is incremental. */
        public Export from(LongUnaryOperator millis) {
            return new Export(
                    path,
                    format,
                    namesType,
                    atMillis,
                    increment.map(it -> new Increment(millis.applyAsLong(it.fromMillis), it.view)),
                    sse,
                    filter);
        }

        public ExportType type() {
            return increment.isPresent() ? ExportType.INCREMENTAL_EXPORT : ExportType.FULL_EXPORT;
        }
    }

    /**
     * @param headers the columns of CSV; empty if the first line of each object names them
     * @param tableKeyId the KMSMasterKeyId as it was sent; the table has only the key's ARN
     */
    @Tag({1, 2})
    record Import(
            BucketPath path,
            Format format,
            Compression compression,
            Optional<String> delimiter,
            List<String> headers,
            Optional<String> tableKeyId)
            implements ImportExportSpec {
        public Import {
            headers = List.copyOf(headers);
        }

        @Override
        public Import withoutTableKey() {
            return new Import(path, format, compression, delimiter, headers, Optional.empty());
        }
    }

    /** An import that may only read the object whose key is its prefix, and fails at any other. */
    @Tag(
            value = {3, 4},
            since = 11)
    record ObjectImport(Import asked) implements ImportExportSpec {
        @Override
        public BucketPath path() {
            return asked.path();
        }

        @Override
        public Format format() {
            return asked.format();
        }
    }
}
