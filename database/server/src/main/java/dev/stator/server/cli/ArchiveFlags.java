package dev.stator.server.cli;

import static dev.stator.server.cli.SharedOptions.text;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.old.Location;
import dev.stator.model.table.OldEpoch;
import dev.stator.server.config.ArchiveKeyFile;
import dev.stator.server.config.ArchiveLocation;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.recover.OfflineArchive;
import dev.stator.server.recover.ProgressReporter;
import dev.stator.server.roles.archive.OldLocations;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The flags that name an archive, for the commands that read one without its cluster. */
final class ArchiveFlags {
    private final OptionSpec archive =
            text(
                            "--archive",
                            "PLACE",
                            "Read the archive in this directory, or in s3://BUCKET/PREFIX.")
                    .build();
    private final SettingFlags bucket =
            new SettingFlags(
                    List.of(
                            Setting.ARCHIVE_ENDPOINT,
                            Setting.ARCHIVE_PROFILE,
                            Setting.ARCHIVE_REGION,
                            Setting.ARCHIVE_ADDRESSING));

    private final OptionSpec keyFile =
            text("--archive-key-file", "FILE", "Decrypt the archive with the keys of this file.")
                    .type(Path.class)
                    .build();
    private final OptionSpec cluster =
            text(
                            "--cluster",
                            "ID",
                            "The ID of the cluster, if the archive holds several. The error lists them.")
                    .build();
    private final OptionSpec epoch =
            text(
                            "--epoch",
                            "ID",
                            "The epoch to read, if two copies of the cluster wrote to the archive at the same time. The error lists them.")
                    .build();
    private final OptionSpec backup =
            text("--backup", "BACKUP", "Read only the backups with this ARN or name, item by item.")
                    .build();

    private List<OptionSpec> options() {
        return List.of(archive, keyFile, cluster, epoch, backup);
    }

    void addTo(CommandSpec spec) {
        options().forEach(bucket.addTo(spec)::addOption);
    }

    boolean isAnyGiven() {
        return !bucket.given().isEmpty()
                || options().stream().anyMatch(option -> option.getValue() != null);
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

    OfflineArchive open(ProgressReporter progress) throws IOException {
        String name = archive.getValue();
        if (name == null) {
            throw new ConfigException("the other flags of an archive need --archive");
        }
        Settings settings = bucket.given().with(Setting.ARCHIVE, name);
        ConfigFile.checkArchive(settings);
        Optional<URI> address = settings.get(Setting.ARCHIVE_ENDPOINT);
        ArchiveLocation location = settings.get(Setting.ARCHIVE).orElseThrow();
        Path keys = keyFile.getValue();
        Location.Opener opener =
                new OldLocations(
                        settings, keys == null ? BlockSeal.PLAIN : ArchiveKeyFile.read(keys));
        Location opened = opener.open(name);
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
                opener,
                new OfflineArchive.ArchiveSource(opened, old, directories, subject),
                progress);
    }

    static String advice(WrongKeyException e) {
        return e.getMessage() + "; give the cluster's keys with --archive-key-file";
    }
}
