package dev.stator.server.cli;

import dev.stator.server.config.ConfigException;
import dev.stator.server.recover.DirectoryVerification;
import dev.stator.server.recover.ProgressReporter;
import dev.stator.server.recover.RecoveryReport;
import dev.stator.server.recover.VerifyState;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator verify}: checks stored data without a cluster, and changes nothing. */
final class VerifyCommand implements Callable<Integer> {
    private final Console console;
    private final ArchiveFlags archive = new ArchiveFlags();

    private final PositionalParamSpec directories =
            PositionalParamSpec.builder()
                    .type(List.class)
                    .auxiliaryTypes(String.class)
                    .arity("0..*")
                    .paramLabel("PLACE")
                    .description(
                            "The data directory of a stopped node or of 'stator start'. Several directories of one cluster are checked together.")
                    .build();

    private final OptionSpec state =
            SharedOptions.option(
                    "--state",
                    Path.class,
                    "FILE",
                    "Save the progress in this file. Default: a file in ~/.local/state/stator, or below XDG_STATE_HOME if that is set.");
    private final OptionSpec restart =
            OptionSpec.builder("--restart")
                    .type(boolean.class)
                    .initialValue(false)
                    .description("Start over, and ignore the progress of an interrupted run.")
                    .build();

    VerifyCommand(Console console) {
        this.console = console;
    }

    CommandSpec spec() {
        CommandSpec spec =
                SharedOptions.withHelp(CommandSpec.wrapWithoutInspection(this))
                        .name("verify")
                        .addPositional(directories);
        archive.addTo(spec);
        spec.addOption(state).addOption(restart);
        spec.usageMessage()
                .description(
                        "It reads all stored data, checks the checksums, and changes nothing. It does not compare an archive with the replicas; the scrub does that.",
                        "For an archive, the rights to get and list objects are enough. A folder of the archive that this host cannot read counts as lost. A loss no longer counts once its acceptance has reached the archive.",
                        "In a data directory it reads the write-ahead log and the store, but not stream records or pending uploads. With more than three nodes, one directory has only some partitions, and the others are listed as missing.",
                        "An interrupted run continues where it stopped, and does not read again what it has found intact. It starts over after seven days, with other encryption keys, or if a node has used the directory meanwhile.")
                .footer(
                        "For an archive, each table and backup is listed with a state:",
                        "  intact      it can be restored",
                        "  damaged     a part of its recovery window is lost; the times that are listed can be restored",
                        "  behind      it has no recovery window yet, or one that ends over 5 minutes before the last write",
                        "  lost        it cannot be restored",
                        "  elsewhere   it can be restored, but is stored in an earlier epoch or another cluster's folder",
                        "  left out    it was being created, loaded or deleted, or the default archive does not take it",
                        "Examples:",
                        "  stator verify /var/lib/stator",
                        "  stator verify --archive s3://backups/stator --archive-endpoint https://s3.example:9000")
                .exitCodeList(
                        ExitCode.listed(
                                Map.of(
                                        ExitCode.OK,
                                        "The data is intact.",
                                        ExitCode.FAILED,
                                        "Data is damaged or lost, or cannot be read.",
                                        ExitCode.USAGE,
                                        "The flags are invalid, or an encryption key is missing."),
                                ExitCode.DIRECTORY_IN_USE,
                                ExitCode.DIRECTORY_UNREADABLE,
                                ExitCode.NO_PERMISSION));
        return spec;
    }

    private VerifyState.FileOptions stateChoice() {
        String named = System.getenv().getOrDefault("XDG_STATE_HOME", "");
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        Path folder = named.isEmpty() ? Path.of(home, ".local", "state") : Path.of(named);
        return new VerifyState.FileOptions(
                Optional.ofNullable(state.getValue()),
                folder.resolve("stator"),
                restart.<Boolean>getValue());
    }

    @Override
    public Integer call() throws StartException {
        List<String> given = directories.getValue();
        if (archive.isAnyGiven() == (given != null)) {
            throw new ConfigException(
                    "name either data directories or an archive, with --archive; see 'stator verify --help'");
        }
        if (given == null) {
            return new ArchiveVerification(console).run(archive, stateChoice()).number();
        }
        try {
            boolean isIntact =
                    DirectoryVerification.run(
                            given.stream().map(Path::of).toList(),
                            stateChoice(),
                            new RecoveryReport(console.out()::println),
                            new ProgressReporter(console::note));
            return (isIntact ? ExitCode.OK : ExitCode.FAILED).number();
        } catch (IOException e) {
            return console.fail(ExitCode.FAILED, StartFailures.describe(e)).number();
        }
    }
}
