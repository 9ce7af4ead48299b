package dev.stator.server.cli;

import static dev.stator.server.cli.SharedOptions.text;

import dev.stator.model.table.OldEpoch;
import dev.stator.server.archive.OldPlaces;
import dev.stator.server.config.ArchiveKeyFile;
import dev.stator.server.config.ArchiveLocation;
import dev.stator.server.config.ArchiveSettings;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Folder;
import dev.stator.server.recover.OfflineArchive;
import dev.stator.server.recover.Progress;
import dev.stator.storage.archive.objects.WrongKeyException;
import dev.stator.storage.archive.old.Place;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The flags that name an archive, for the commands that read one without its cluster. */
final class ArchiveChoice {
    private final OptionSpec place =
            text(
                            "--archive",
                            "PLACE",
                            "Read the archive in this directory, or in s3://BUCKET/PREFIX.")
                    .build();
    private final OptionSpec endpoint =
            text(
                            "--archive-endpoint",
                            "URL",
                            "Reach the archive's bucket at this address, not at Amazon S3.")
                    .type(URI.class)
                    .converters(SharedOptions.converter(ArchiveSettings::endpoint))
                    .build();
    private final S3AccessOptions access = new S3AccessOptions();
    private final OptionSpec keyFile =
            text("--archive-key-file", "FILE", "Decrypt the archive with the keys of this file.")
                    .type(Path.class)
                    .build();
    private final OptionSpec cluster =
            text("--cluster", "ID", "The cluster, if the archive has several.").build();
    private final OptionSpec epoch =
            text("--epoch", "ID", "The cluster's history, if it has several.").build();
    private final OptionSpec backup =
            text("--backup", "BACKUP", "Read only the backups with this ARN or name, item by item.")
                    .build();

    private List<OptionSpec> options() {
        return Stream.concat(
                        Stream.of(place, endpoint, keyFile, cluster, epoch, backup),
                        access.options().stream())
                .toList();
    }

    void addTo(CommandSpec spec) {
        options().forEach(spec::addOption);
    }

    boolean isAsked() {
        return options().stream().anyMatch(option -> option.getValue() != null);
    }

    private Optional<Long> chosenEpoch() {
        String digits = epoch.getValue();
        if (digits != null && !digits.matches("[0-9a-f]{16}")) {
            throw new ConfigException("--epoch must have 16 hexadecimal digits");
        }
        return Optional.ofNullable(digits).map(HexFormat::fromHexDigitsToLong);
    }

    Optional<String> backup() {
        return Optional.ofNullable(backup.getValue());
    }

    OfflineArchive open(Progress progress) throws IOException {
        String name = place.getValue();
        if (name == null) {
            throw new ConfigException("the other flags of an archive need --archive");
        }
        Optional<URI> address = Optional.ofNullable(endpoint.getValue());
        ArchiveLocation location = ArchiveLocation.parse(name, Folder.ARCHIVE::parse);
        ArchiveSettings settings =
                new ArchiveSettings(
                                Optional.of(location),
                                address,
                                Optional.ofNullable(keyFile.getValue()),
                                Optional.empty(),
                                Optional.empty(),
                                access.given())
                        .checked();
        Place.Opener places = new OldPlaces(settings, ArchiveKeyFile.sealOf(settings));
        Place opened = places.open(name);
        OldEpoch old = opened.find(Optional.ofNullable(cluster.getValue()), chosenEpoch(), "");
        List<Path> directories =
                location instanceof ArchiveLocation.Directory(Path path)
                        ? List.of(path.toRealPath())
                        : List.of();
        String subject =
                "%s %s %s"
                        .formatted(
                                directories.isEmpty() ? name : directories, address, old.cluster());
        return new OfflineArchive(
                places, new OfflineArchive.Origin(opened, old, directories, subject), progress);
    }

    static String advice(WrongKeyException e) {
        return e.getMessage() + "; give the cluster's keys with --archive-key-file";
    }
}
