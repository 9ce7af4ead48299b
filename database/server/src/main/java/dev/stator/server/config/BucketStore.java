package dev.stator.server.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** Where the buckets of exports and imports are. */
public sealed interface BucketStore {
    /** Each folder of the directory is a bucket. */
    record Directory(Path path) implements BucketStore {}

    /**
     * A server that speaks the API of S3.
     *
     * @param endpoint empty for Amazon S3
     */
    record Server(Optional<URI> endpoint) implements BucketStore {}

    /**
     * Reads a directory, the URL of a server, or {@code s3://} for Amazon S3.
     *
     * @param toPath resolves a relative path
     */
    static BucketStore parse(String text, Function<String, Path> toPath) {
        if (text.equals("s3://")) {
            return new Server(Optional.empty());
        }
        if (text.isBlank() || text.startsWith("s3:")) {
            throw new ConfigException(
                    ConfigException.quotedUrl(text)
                            + " is not a directory, the URL of an S3 server, or s3:// alone for Amazon S3; the key buckets names the buckets");
        }
        return text.contains("://")
                ? new Server(Optional.of(Parsers.s3Endpoint(text)))
                : new Directory(toPath.apply(text));
    }
}
