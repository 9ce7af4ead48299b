package dev.stator.server.cli;

import dev.stator.interchange.command.ExplainOptions;
import dev.stator.model.admin.PolicyCall.AccessExplanation;
import dev.stator.model.admin.PolicyCall.ExplainAccess;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.Principal;
import dev.stator.router.routing.Caller;
import dev.stator.server.config.ArchiveKeyFile;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Functions;
import dev.stator.server.config.Identities;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.server.security.explain.ExplainedCall;
import dev.stator.server.security.explain.OfflineRouter;
import dev.stator.server.security.sts.Sessions;
import dev.stator.server.security.tls.TlsIdentity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * {@code stator check}: reads the files as a server would, and may explain a request against them.
 */
final class CheckCommand implements Callable<Integer> {
    /** The condition keys whose values depend on the table. */
    private static final Pattern TABLE_CONDITION_KEYS =
            Pattern.compile(
                    "(?i)dynamodb:(LeadingKeys|\\w+PartitionKeyValues|Attributes|FullTableScan|Select)|aws:ResourceTag/.*");

    private final Console console;
    private final ExplainOptions explainOptions =
            new ExplainOptions(false, "127.0.0.1", "whether the configuration has tls");

    private final OptionSpec config =
            path("--config", "The configuration file of 'stator start' or 'stator node'.");
    private final OptionSpec credentials =
            path(
                    "--credentials",
                    "A credentials file, in place of the configuration's credentialsFile.");
    private final OptionSpec region =
            OptionSpec.builder("--region")
                    .type(String.class)
                    .paramLabel("NAME")
                    .description("The cluster's region, in place of the configuration's.")
                    .build();
    private final OptionSpec strict =
            SharedOptions.flag("--strict", "Also fail for what only a strict server refuses.");
    private final OptionSpec tables =
            OptionSpec.builder("--table")
                    .type(String[].class)
                    .paramLabel("TABLE")
                    .description(
                            "A table that the request uses: its CreateTable request, with its tags and policy, as JSON or file://PATH. May be repeated.")
                    .build();

    CheckCommand(Console console) {
        this.console = console;
    }

    private static OptionSpec path(String name, String description) {
        return OptionSpec.builder(name)
                .type(Path.class)
                .paramLabel("FILE")
                .description(description)
                .build();
    }

    CommandSpec spec() {
        CommandSpec spec =
                SharedOptions.withHelp(CommandSpec.wrapWithoutInspection(this))
                        .name("check")
                        .addOption(config)
                        .addOption(credentials)
                        .addOption(region)
                        .addOption(strict)
                        .addOption(tables);
        explainOptions.addTo(spec);
        spec.usageMessage()
                .description(
                        "It reads the configuration, the credentials, their policies, the functions, the archive's keys and the certificate for clients. It prints each policy statement that has a mistake, with its file and line. The variables that the files name must be set. It tests no port, directory, bucket or URL.",
                        "With --as, it also says why the policies allow or deny a request, as 'stator admin explain' does.")
                .footer(
                        "Examples:",
                        "  stator check --config cluster.yaml",
                        "  stator check --config cluster.yaml --credentials keys.yaml.new",
                        "  stator check --config stator.yaml --as shop --table file://orders.json GetItem file://get.json")
                .exitCodeList(
                        ExitCode.listed(
                                Map.of(
                                        ExitCode.OK,
                                                "Nothing is wrong, and the policies allow the request.",
                                        ExitCode.FAILED,
                                                "A statement or a key has a mistake, or the request is denied or cannot be decided.",
                                        ExitCode.USAGE, "A flag or a file is invalid.")));
        return spec;
    }

    @Override
    public Integer call() {
        Path configPath = config.getValue();
        if (configPath == null && credentials.getValue() == null) {
            throw new ParameterException(
                    config.command().commandLine(), "give --config, --credentials or both");
        }
        Optional<ExplainAccess> query =
                explainOptions.isAnyGiven() || tables.getValue() != null
                        ? Optional.of(explainOptions.call())
                        : Optional.empty();
        ConfigFile file = configPath == null ? ConfigFile.empty() : ConfigFile.read(configPath);
        LoadedConfig loaded = read(file);
        Functions.of(loaded.settings());
        var _ = ArchiveKeyFile.sealOf(loaded.settings());
        loaded.access().tls().ifPresent(TlsIdentity::new);

        Identities identities = loaded.access().identities();
        List<String> errors = new ArrayList<>();
        if (file.isStrict() || strict.<Boolean>getValue()) {
            errors.addAll(file.strictErrors(loaded.settings()));
            errors.addAll(identities.warnings().refusals());
        } else {
            errors.addAll(identities.warnings().faults());
        }
        errors.forEach(this::print);
        identities.warnings().notices().forEach(line -> print("note: " + line));
        identities.logModeWarning().ifPresent(line -> print("note: " + line));
        if (identities.keys().isEmpty()) {
            print("note: there are no credentials, so every access key is accepted");
        }
        print(
                errors.isEmpty()
                        ? "no mistake found"
                        : errors.size()
                                + (errors.size() == 1 ? " mistake" : " mistakes")
                                + " found");
        boolean isAllowed = query.map(it -> explain(it, loaded.access())).orElse(true);
        return (errors.isEmpty() && isAllowed ? ExitCode.OK : ExitCode.FAILED).number();
    }

    private record LoadedConfig(Settings settings, ClientAccess access) {}

    /**
     * Reads the configuration without strict mode, so that all mistakes are reported and not only
     * the first.
     */
    private LoadedConfig read(ConfigFile file) {
        Settings flags = Settings.NONE.with(Setting.STRICT, "false");
        if (credentials.getValue() instanceof Path other) {
            flags = flags.with(Setting.CREDENTIALS_FILE, other.toString());
        }
        if (region.getValue() instanceof String name) {
            flags = flags.with(Setting.REGION, name);
        }
        Optional<String> node = file.firstNode();
        if (node.isPresent()) {
            var loaded = file.node(flags.with(Setting.NAME, node.get()));
            return new LoadedConfig(loaded.settings(), loaded.access());
        }
        var loaded = file.embedded(flags);
        return new LoadedConfig(loaded.settings(), loaded.access());
    }

    private void print(String line) {
        console.out().println(line.replaceAll("\\p{Cc}", " "));
    }

    private boolean explain(ExplainAccess query, ClientAccess access) {
        Identities identities = access.identities();
        try {
            ExplainedCall call = new ExplainedCall(query);
            Principal principal =
                    call.principal(new Sessions(identities), identities::principalsNamed);
            OfflineRouter router = new OfflineRouter(access, principal);
            for (String table :
                    Objects.requireNonNullElse(tables.<String[]>getValue(), new String[0])) {
                router.add(explainOptions.textOf(table));
            }
            AccessExplanation explanation =
                    router.explain(
                            call.request(new ApiJson()),
                            query.principal(),
                            call.connection(
                                    new Caller.Connection("127.0.0.1", access.tls().isPresent())));
            if (!router.unknownTables().isEmpty()) {
                String unknown = String.join(", ", router.unknownTables());
                if (dependsOnTable(explanation)) {
                    print(
                            "cannot decide: the policies depend on the keys or tags of "
                                    + unknown
                                    + "; give them with --table");
                    return false;
                }
                print(
                        "note: without --table, no resource-based policy of "
                                + unknown
                                + " is considered");
            }
            console.out().println(ExplainOptions.asText(explanation));
            return ExplainOptions.isAllowed(explanation);
        } catch (ApiException refused) {
            throw new ConfigException(refused.error().message());
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException(String.valueOf(wrong.getMessage()));
        }
    }

    private static boolean dependsOnTable(AccessExplanation explanation) {
        return explanation.actions().stream()
                .flatMap(action -> action.conditionKeys().stream())
                .anyMatch(key -> TABLE_CONDITION_KEYS.matcher(key.name()).matches());
    }
}
