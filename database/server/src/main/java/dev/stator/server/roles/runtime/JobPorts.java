package dev.stator.server.roles.runtime;

import dev.stator.archive.importexport.Bucket;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.server.roles.buckets.Buckets;
import java.io.IOException;
import java.util.Optional;

/**
 * What the worker of jobs uses besides the archive.
 *
 * @param loads leads to a request router of the process
 * @param buckets empty in a process without the setting
 */
public record JobPorts(LoadPort loads, Optional<Buckets> buckets) {
    /** The ports of a node that runs no jobs. */
    public static final JobPorts NONE =
            new JobPorts(
                    (_, _, then) ->
                            then.accept(new LoadPort.Deferred("The process has no request router")),
                    Optional.empty());

    Bucket bucket(String accountId, BucketPath path) throws IOException {
        return buckets.orElseThrow(() -> new IOException("this node has no buckets"))
                .open(accountId, path);
    }
}
