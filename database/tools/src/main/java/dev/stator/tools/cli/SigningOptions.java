package dev.stator.tools.cli;

import dev.stator.interchange.command.CommandHelp;
import dev.stator.tools.client.AccessKey;
import dev.stator.tools.client.AwsProfile;
import dev.stator.tools.client.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * A command's credentials and trusted certificates, from flags, environment variables and profiles
 * as in the AWS CLI.
 */
final class SigningOptions {
    private static final String SERVICE = "dynamodb";
    private static final String DEFAULT_REGION = "us-east-1";

    private final CommandSpec spec;
    private final Map<String, String> environment;

    private final OptionSpec profile =
            connectionFlag(
                    "--profile",
                    String.class,
                    "NAME",
                    "Sign with this AWS profile, which may have a credential_process. For SSO or a role, set that to 'aws configure export-credentials --profile OTHER'. Default: the key in AWS_ACCESS_KEY_ID, else the profile in AWS_PROFILE or the default profile, else the key 'any'.");
    private final OptionSpec region =
            connectionFlag(
                    "--region",
                    String.class,
                    "NAME",
                    "The region to sign for. Default: AWS_REGION, AWS_DEFAULT_REGION, that of the profile, else us-east-1.");
    private final OptionSpec caBundle =
            connectionFlag(
                    "--ca-bundle",
                    Path.class,
                    "FILE",
                    "Trust the certificates in this PEM file for HTTPS. Default: AWS_CA_BUNDLE, else those that Java trusts.");

    SigningOptions(CommandSpec spec, Map<String, String> environment) {
        this.spec = spec;
        this.environment = environment;
    }

    private static OptionSpec connectionFlag(
            String name, Class<?> type, String label, String description) {
        return Flags.text(name, label, description)
                .type(type)
                .order(CommandHelp.CONNECTION)
                .build();
    }

    void addTo(CommandSpec command) {
        command.addOption(profile).addOption(region).addOption(caBundle);
    }

    /** Returns the credentials of a key that flags have given. */
    Credentials credentials(AccessKey key) {
        return new Credentials(key, "", region().orElse(DEFAULT_REGION), SERVICE);
    }

    /**
     * Resolves the credentials. A profile that no flag names may be meant for other programs, so
     * the key "any" is used if it yields none. A server without credentials accepts that key;
     * another server's refusal is reported with the profile's error.
     */
    Credentials credentials() {
        String named = profile.getValue();
        if (named == null && variable("AWS_ACCESS_KEY_ID").isPresent()) {
            AccessKey key =
                    new AccessKey(
                            variable("AWS_ACCESS_KEY_ID").orElseThrow(),
                            environment.getOrDefault(
                                    "AWS_SECRET_ACCESS_KEY", AccessKey.ANY.secret()),
                            variable("AWS_SESSION_TOKEN").orElse(""));
            String hint =
                    key.sessionToken().isEmpty()
                            ? ""
                            : "credentials from variables cannot be renewed; those of a --profile can";
            return new Credentials(key, hint, region().orElse(DEFAULT_REGION), SERVICE);
        }
        String name =
                Optional.ofNullable(named)
                        .or(() -> variable("AWS_PROFILE"))
                        .or(() -> variable("AWS_DEFAULT_PROFILE"))
                        .orElse(AwsProfile.DEFAULT);
        AwsProfile source = new AwsProfile(name, environment);
        try {
            return new Credentials(
                    source, region().orElse(source.region().orElse(DEFAULT_REGION)), SERVICE);
        } catch (IOException e) {
            if (named != null) {
                throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
            }
            AccessKey any =
                    new AccessKey(
                            AccessKey.ANY.id(),
                            environment.getOrDefault(
                                    "AWS_SECRET_ACCESS_KEY", AccessKey.ANY.secret()),
                            "");
            return new Credentials(
                    any,
                    "signed with the key 'any', since " + e.getMessage(),
                    region().orElse(DEFAULT_REGION),
                    SERVICE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the credentials were read", e);
        }
    }

    @Nullable Path caBundle() {
        Path given = caBundle.getValue();
        return given != null ? given : variable("AWS_CA_BUNDLE").map(Path::of).orElse(null);
    }

    private Optional<String> region() {
        return Optional.ofNullable(region.<String>getValue())
                .or(() -> variable("AWS_REGION"))
                .or(() -> variable("AWS_DEFAULT_REGION"));
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }
}
