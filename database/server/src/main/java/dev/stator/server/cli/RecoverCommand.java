package dev.stator.server.cli;

import dev.stator.archive.objects.WrongKeyException;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.CredentialsFile;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.recover.OfflineArchive;
import dev.stator.server.recover.ProgressReporter;
import dev.stator.server.recover.Recovery;
import dev.stator.server.recover.RecoveryReport;
import dev.stator.server.recover.TargetCluster;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import dev.stator.server.startup.launch.StartFailures;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * {@code stator recover}: writes the tables of stopped nodes into another cluster or into files.
 */
final class RecoverCommand implements Callable<Integer> {
    private static final Pattern ENDPOINT = Pattern.compile("https?://[^\\s/]+(/\\S*)?");

    private final Console console;

    private final PositionalParamSpec directories =
            PositionalParamSpec.builder()
                    .type(List.class)
                    .auxiliaryTypes(Path.class)
                    .arity("0..*")
                    .paramLabel("DIR")
                    .description(
                            "The data directory of a stopped node or of 'stator start'. Give all that remain, including damaged ones, 200 at most.")
                    .build();

    private final ArchiveFlags archive = new ArchiveFlags();
    private final OptionSpec pointInTime =
            option(
                            "--to",
                            "TIME",
                            "With --archive: recover the tables as of this time, such as 2026-12-24T18:30:00Z. Default: the latest restorable time of each table.")
                    .build();
    private final OptionSpec endpoint =
            option(
                            "--endpoint",
                            "URL",
                            "Create the tables in the cluster at this endpoint. They must not exist there yet.")
                    .build();
    private final OptionSpec output =
            option(
                            "--output",
                            "FOLDER",
                            "Write each table to FOLDER/ACCOUNT/TABLE: its settings to schema.json, and its items to data/, as compressed DynamoDB JSON. With --endpoint, the files are kept after their import.")
                    .type(Path.class)
                    .build();
    private final OptionSpec accounts =
            list(
                    "--account",
                    "ID",
                    "Recover only the tables of this account. Repeat the flag or use commas for more.");
    private final OptionSpec tables =
            list(
                    "--table",
                    "NAME",
                    "Recover only this table. Repeat the flag or use commas for more.");
    private final OptionSpec credentials =
            option(
                            "--credentials",
                            "FILE",
                            "A credentials file of the new cluster, with a key for each account. Without it, a single account's tables go to the account of your AWS key. Otherwise each account's number is used as its key.")
                    .type(Path.class)
                    .build();
    private final OptionSpec profile =
            option(
                            "--profile",
                            "NAME",
                            "Sign with this AWS profile. It works for one account only.")
                    .build();

    /** The flags that 'stator import' gets as they are. */
    private final List<OptionSpec> importOptions =
            List.of(
                    endpoint,
                    profile,
                    option("--region", "NAME", "The region to sign for.").build(),
                    option(
                                    "--ca-bundle",
                                    "FILE",
                                    "Trust the certificates in this PEM file for HTTPS.")
                            .build());

    RecoverCommand(Console console) {
        this.console = console;
    }

    private static OptionSpec.Builder option(String name, String label, String description) {
        return OptionSpec.builder(name)
                .type(String.class)
                .paramLabel(label)
                .description(description);
    }

    private static OptionSpec list(String name, String label, String description) {
        return option(name, label, description)
                .type(List.class)
                .auxiliaryTypes(String.class)
                .splitRegex(",")
                .arity("1")
                .build();
    }

    CommandSpec spec() {
        CommandSpec spec =
                SharedOptions.withHelp(CommandSpec.wrapWithoutInspection(this))
                        .name("recover")
                        .addPositional(directories);
        List.of(output, accounts, tables, credentials).forEach(spec::addOption);
        importOptions.forEach(spec::addOption);
        archive.addTo(spec.addOption(pointInTime));
        spec.usageMessage()
                .description(
                        "Use it when a cluster has lost its quorum permanently, or when a backup is damaged. It writes the tables into another cluster or into files, and changes nothing in the directories or the archive.",
                        "It reads each partition from its most recent replica, and takes damaged key ranges from the other replicas. The report lists what may be missing or stale. With the directory of only one node, items may be stale even if the exit code is 0.",
                        "After an interruption or exit code 1, run the same command again in the same directory to continue. Without --output, its files are in a folder stator-recover-ID there until it ends.",
                        "It refuses the directory of a running node, and directories of different clusters. Its memory grows with the partitions and the write-ahead logs, and not with the items.")
                .footer(
                        "The findings of the report:",
                        "  damaged       a file is damaged or missing; the lines of the tables say what that costs",
                        "  missing       no directory has an intact copy of these keys",
                        "  stale         log entries that may have changed these items are lost",
                        "  torn          an item lacks a transaction that other items have",
                        "  unconfirmed   too few directories are left to prove that they have the last writes",
                        "  note          something that costs no data",
                        "Backups, recovery windows, triggers, replicas in other regions, client tokens, and the records of streams are not recovered. Nor is a resource policy that had no effect. If a table's definition is lost, its items are written to unnamed/ID in the output: load them with 'stator import --key'.",
                        "Examples:",
                        "  stator recover /var/lib/stator --endpoint http://10.0.1.1:8000",
                        "  stator recover /mnt/alpha /mnt/beta --output recovered",
                        "  stator recover --archive /mnt/archive --backup nightly --output recovered")
                .exitCodeList(
                        ExitCode.listed(
                                Map.of(
                                        ExitCode.OK,
                                        "Finished, and nothing is known to be missing or stale.",
                                        ExitCode.FAILED,
                                        "Not finished: an import failed, or the output cannot be written."),
                                ExitCode.USAGE,
                                ExitCode.DIRECTORY_IN_USE,
                                ExitCode.DIRECTORY_UNREADABLE,
                                ExitCode.NO_PERMISSION,
                                ExitCode.INCOMPLETE));
        return spec;
    }

    @Override
    public Integer call() throws StartException {
        RecoveryReport report = new RecoveryReport(console.out()::println);
        String problem = "not all tables are in the cluster";
        try {
            if (recover(report)) {
                return (report.hasLoss() ? ExitCode.INCOMPLETE : ExitCode.OK).number();
            }
        } catch (WrongKeyException e) {
            return console.fail(ExitCode.USAGE, ArchiveFlags.advice(e)).number();
        } catch (IOException e) {
            // A denial by a bucket has a reason, and one by the file system has none.
            if (e instanceof AccessDeniedException denied && denied.getReason() == null) {
                throw new StartException(new StartFailure.NoPermission(Path.of(denied.getFile())));
            }
            problem = StartFailures.describe(e);
        } catch (InterruptedException e) {
            problem = "interrupted";
        }
        return console.fail(ExitCode.FAILED, problem + "; run the same command again to continue")
                .number();
    }

    private boolean recover(RecoveryReport report)
            throws StartException, IOException, InterruptedException {
        if (archive.isAnyGiven() == (directories.getValue() != null)) {
            throw new ConfigException(
                    "name either data directories or an archive, with --archive; see 'stator recover --help'");
        }
        Optional<Long> atMillis =
                Optional.<String>ofNullable(pointInTime.getValue()).map(this::millisOf);
        ProgressReporter progress = new ProgressReporter(console::note);
        Recovery recovery = new Recovery(plan(), report, progress);
        if (!archive.isAnyGiven()) {
            return recovery.run();
        }
        try (OfflineArchive opened = archive.open(progress)) {
            return recovery.run(opened, archive.backup(), atMillis);
        }
    }

    private long millisOf(String time) {
        if (!archive.isAnyGiven() || archive.backup().isPresent()) {
            throw new ConfigException("--to goes with --archive, and not with --backup");
        }
        try {
            return OffsetDateTime.parse(time).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException _) {
            throw new ConfigException(
                    "--to must be a time with an offset, such as 2026-12-24T18:30:00Z, not '"
                            + time
                            + "'");
        }
    }

    private Recovery.RecoveryPlan plan() {
        Optional<Path> folder = Optional.ofNullable(output.getValue());
        String url = endpoint.getValue();
        if (url == null && folder.isEmpty()) {
            throw new ConfigException("give --endpoint URL, --output FOLDER, or both");
        }
        if (url != null && !ENDPOINT.matcher(url).matches()) {
            throw new ConfigException(
                    "an endpoint is a URL like http://127.0.0.1:8000, not " + url);
        }
        List<String> flags = new ArrayList<>();
        for (OptionSpec option : importOptions) {
            if (option.getValue() != null) {
                flags.add(option.longestName() + "=" + option.getValue());
            }
        }
        Optional<Path> keys = Optional.ofNullable(credentials.getValue());
        if (url == null && (!flags.isEmpty() || keys.isPresent())) {
            throw new ConfigException(
                    "--credentials, --profile, --region and --ca-bundle go with --endpoint");
        }
        if (keys.isPresent() && profile.getValue() != null) {
            throw new ConfigException("give --credentials or --profile, not both");
        }
        boolean hasOwnKey =
                profile.getValue() != null
                        || Stream.of("AWS_ACCESS_KEY_ID", "AWS_PROFILE")
                                .anyMatch(
                                        name -> !System.getenv().getOrDefault(name, "").isEmpty());
        return new Recovery.RecoveryPlan(
                Objects.requireNonNullElse(directories.getValue(), List.of()),
                Objects.requireNonNullElse(accounts.getValue(), List.of()),
                Objects.requireNonNullElse(tables.getValue(), List.of()),
                folder,
                Path.of(""),
                Optional.ofNullable(url)
                        .map(_ ->
                                new TargetCluster(
                                        tools(),
                                        flags,
                                        keys.map(file -> CredentialsFile.read(file).keys())
                                                .orElse(List.of()),
                                        hasOwnKey)));
    }

    /**
     * Returns the command that runs the tools. Without a launcher, their jar is beside this
     * program's.
     */
    private static List<String> tools() {
        Optional<String> launcher = JavaProperty.PROGRAM.text();
        if (launcher.isPresent()) {
            return List.of(launcher.get());
        }
        Path jar =
                Path.of(System.getProperty("java.class.path")).resolveSibling("stator-tools.jar");
        if (!Files.isRegularFile(jar)) {
            throw new ConfigException("--endpoint needs " + jar + "; or use the command 'stator'");
        }
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-jar",
                jar.toString());
    }
}
