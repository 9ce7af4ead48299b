package dev.stator.server.cli;

import dev.stator.server.config.ConfigException;
import dev.stator.server.launch.StartException;
import dev.stator.server.launch.StartFailures;
import dev.stator.server.recover.DirectoryVerification;
import dev.stator.server.recover.Progress;
import dev.stator.server.recover.Report;
import dev.stator.server.recover.VerifyState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator verify}: checks stored data without a cluster, and changes nothing. */
final class VerifyCommand implements Callable<Integer> {
    private final Console console;
    private final ArchiveChoice archive = new ArchiveChoice();

    private final PositionalParamSpec places =
            PositionalParamSpec.builder()
                    .type(List.class)
                    .auxiliaryTypes(String.class)
                    .arity("0..*")
                    .paramLabel("PLACE")
                    .description(
                            "The data directory of a stopped node or of 'stator start'. Several"
                                    + " directories of one cluster are judged together.")
                    .build();

    private final OptionSpec state =
            SharedOptions.option(
                    "--state",
                    Path.class,
                    "FILE",
                    "Save the progress in this file (default: in ~/.local/state/stator).");
    private final OptionSpec restart =
            OptionSpec.builder("--restart")
                    .type(boolean.class)
                    .initialValue(false)
                    .description(
                            "Read everything again, also what an interrupted run has found sound.")
                    .build();

    VerifyCommand(Console console) {
        this.console = console;
    }

    CommandSpec spec() {
        CommandSpec spec =
                SharedOptions.withHelp(CommandSpec.wrapWithoutInspection(this))
                        .name("verify")
                        .addPositional(places);
        archive.addTo(spec);
        spec.addOption(state).addOption(restart);
        spec.usageMessage()
                .header("Checks stored data, and says what is wrong and what is restorable.", "")
                .footer(
                        "",
                        "Examples:",
                        "  stator verify /var/lib/stator",
                        "  stator verify --archive s3://backups/stator --archive-key-file archive.key",
                        "",
                        "Exit codes: 0 sound, 1 something is wrong, 2 wrong flags, 4 a node runs in the directory,",
                        "5 a later version has written it, 6 no permission.",
                        "");
        return spec;
    }

    private VerifyState.Choice stateChoice() {
        String named = System.getenv().getOrDefault("XDG_STATE_HOME", "");
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        Path folder = named.isEmpty() ? Path.of(home, ".local", "state") : Path.of(named);
        return new VerifyState.Choice(
                Optional.ofNullable(state.getValue()),
                folder.resolve("stator"),
                restart.<Boolean>getValue());
    }

    @Override
    public Integer call() throws StartException {
        List<String> given = places.getValue();
        if (archive.isAsked() == (given != null)) {
            throw new ConfigException(
                    "name either data directories or an archive, with --archive; see 'stator verify --help'");
        }
        if (given == null) {
            return new ArchiveVerification(console).run(archive, stateChoice()).number();
        }
        try {
            boolean isSound =
                    DirectoryVerification.run(
                            given.stream().map(Path::of).toList(),
                            stateChoice(),
                            new Report(console.out()::println),
                            new Progress(console::note));
            return (isSound ? ExitCode.OK : ExitCode.FAILED).number();
        } catch (IOException e) {
            return console.fail(ExitCode.FAILED, StartFailures.describe(e)).number();
        }
    }
}
