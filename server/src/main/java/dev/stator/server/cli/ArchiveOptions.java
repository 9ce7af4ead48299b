package dev.stator.server.cli;

import dev.stator.server.config.ArchiveLocation;
import dev.stator.server.config.ArchiveSettings;
import dev.stator.server.config.BucketSettings;
import dev.stator.server.config.BucketStore;
import dev.stator.server.config.Folder;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The flags of the archive and of the buckets, for one command. */
final class ArchiveOptions {
    private final OptionSpec location =
            OptionSpec.builder("--archive")
                    .type(ArchiveLocation.class)
                    .converters(
                            SharedOptions.converter(
                                    text -> ArchiveLocation.parse(text, Folder.ARCHIVE::parse)))
                    .paramLabel("PLACE")
                    .description(
                            "Archive every change of every table in this directory, or in s3://BUCKET/PREFIX.")
                    .build();
    private final OptionSpec endpoint =
            OptionSpec.builder("--archive-endpoint")
                    .type(URI.class)
                    .converters(SharedOptions.converter(ArchiveSettings::endpoint))
                    .paramLabel("URL")
                    .description("Reach the archive's bucket at this address, not at Amazon S3.")
                    .build();
    private final S3AccessOptions access = new S3AccessOptions();
    private final OptionSpec keyFile =
            SharedOptions.option(
                    "--archive-key-file",
                    Path.class,
                    "FILE",
                    "Encrypt the archive with the first key of this file, as 'openssl rand -hex 32' prints one.");
    private final OptionSpec bucketStore =
            OptionSpec.builder("--bucket-store")
                    .type(BucketStore.class)
                    .converters(
                            SharedOptions.converter(
                                    text -> BucketStore.parse(text, Folder.BUCKETS::parse)))
                    .paramLabel("PLACE")
                    .description(
                            "Find the buckets of exports and imports as folders of this directory, or at this URL of an S3 server.")
                    .build();
    private final OptionSpec spool =
            mib(
                    "--archive-spool",
                    "Keep at most this many MiB on each node's disk while the archive's store is down. Default: a tenth of the free disk.");
    private final OptionSpec size =
            mib(
                    "--archive-size",
                    "Without --archive: shorten the restore windows when the archive exceeds this many MiB. Default: 10240 on disk.");

    private static OptionSpec mib(String name, String description) {
        return OptionSpec.builder(name)
                .type(Integer.class)
                .converters(SharedOptions.converter(ArchiveSettings::mib))
                .paramLabel("MIB")
                .description(description)
                .build();
    }

    void addToNode(CommandSpec spec) {
        spec.addOption(location).addOption(endpoint).addOption(keyFile).addOption(spool);
        access.options().forEach(spec::addOption);
        spec.addOption(bucketStore);
    }

    void addToStart(CommandSpec spec) {
        addToNode(spec);
        spec.addOption(size);
    }

    /** Returns the file's settings with the flags that were given in their place. */
    ArchiveSettings over(ArchiveSettings ofFile) {
        return new ArchiveSettings(
                        Optional.ofNullable(location.getValue()),
                        Optional.ofNullable(endpoint.getValue()),
                        Optional.ofNullable(keyFile.getValue()),
                        Optional.ofNullable(spool.getValue()),
                        Optional.ofNullable(size.getValue()),
                        access.given())
                .over(ofFile);
    }

    BucketSettings over(BucketSettings ofFile) {
        return ofFile.in(Optional.ofNullable(bucketStore.getValue()));
    }
}
