package dev.stator.interchange.command;

import dev.stator.model.admin.PolicyCall.AccessExplanation;
import dev.stator.model.admin.PolicyCall.ConsultedKey;
import dev.stator.model.admin.PolicyCall.ExplainAccess;
import dev.stator.model.admin.PolicyCall.ExplainedAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/** The arguments with which a command is asked to explain a request, and the text of its answer. */
public final class ExplainOptions {
    private static final String FILE = "file://";
    private static final int FILE_BYTES_MAX = 1 << 20;

    private final PositionalParamSpec operation;
    private final PositionalParamSpec request;
    private final OptionSpec principal;
    private final OptionSpec sessionPolicy;
    private final OptionSpec sessionTags;
    private final OptionSpec subject;
    private final OptionSpec sourceIp;
    private final OptionSpec secureTransport;

    /**
     * @param address and {@code transport} describe the defaults of the connection
     */
    public ExplainOptions(boolean isRequired, String address, String transport) {
        operation =
                positional(
                        isRequired,
                        "0",
                        "OPERATION",
                        "The operation's name in the API, such as GetItem.");
        request = positional(isRequired, "1", "REQUEST", "The request's JSON, or file://PATH.");
        principal =
                text(
                                "--as",
                                "PRINCIPAL",
                                "Who sends it: an access key ID, or the ARN of a user, a role or a session.")
                        .required(isRequired)
                        .build();
        sessionPolicy =
                option(
                        "--session-policy",
                        String.class,
                        "POLICY",
                        "For a role: the session policy's JSON, or file://PATH.");
        sessionTags =
                option(
                        "--session-tag",
                        String[].class,
                        "KEY=VALUE",
                        "For a role: a session tag. May be repeated.");
        subject =
                option(
                        "--subject",
                        String.class,
                        "SUBJECT",
                        "For a role: the subject of the web token.");
        sourceIp =
                option(
                        "--source-ip",
                        String.class,
                        "ADDRESS",
                        "The value of aws:SourceIp. Default: " + address + ".");
        secureTransport =
                text(
                                "--secure-transport",
                                "true|false",
                                "The value of aws:SecureTransport. Default: " + transport + ".")
                        .type(Boolean.class)
                        .arity("1")
                        .build();
    }

    public void addTo(CommandSpec spec) {
        arguments().forEach(spec::add);
    }

    private Stream<ArgSpec> arguments() {
        return Stream.of(
                operation,
                request,
                principal,
                sessionPolicy,
                sessionTags,
                subject,
                sourceIp,
                secureTransport);
    }

    public boolean isAnyGiven() {
        return arguments().anyMatch(it -> it.getValue() != null);
    }

    public ExplainAccess call() {
        if (Stream.of(principal, operation, request).anyMatch(it -> it.getValue() == null)) {
            throw new ParameterException(
                    principal.command().commandLine(),
                    "to explain a request, give --as, OPERATION and REQUEST");
        }
        String[] tags = sessionTags.getValue();
        return new ExplainAccess(
                principal.getValue(),
                operation.getValue(),
                textOf(request.getValue()),
                Optional.ofNullable(sessionPolicy.<String>getValue()).map(this::textOf),
                tags == null ? List.of() : List.of(tags),
                Optional.ofNullable(subject.<String>getValue()),
                Optional.ofNullable(sourceIp.<String>getValue()),
                Optional.ofNullable(secureTransport.<Boolean>getValue()));
    }

    private static PositionalParamSpec positional(
            boolean isRequired, String index, String label, String description) {
        return PositionalParamSpec.builder()
                .type(String.class)
                .index(index)
                .arity(isRequired ? "1" : "0..1")
                .required(isRequired)
                .paramLabel(label)
                .description(description)
                .build();
    }

    private static OptionSpec.Builder text(String name, String label, String description) {
        return OptionSpec.builder(name)
                .type(String.class)
                .paramLabel(label)
                .description(description);
    }

    private static OptionSpec option(String name, Class<?> type, String label, String description) {
        return text(name, label, description).type(type).build();
    }

    public static boolean isAllowed(AccessExplanation explanation) {
        return explanation.error().isEmpty() && allowsAll(explanation);
    }

    /** Returns the argument, or the content of the file that it names. */
    public String textOf(String argument) {
        if (!argument.startsWith(FILE)) {
            return argument;
        }
        Path file = Path.of(argument.substring(FILE.length()));
        try {
            if (Files.size(file) <= FILE_BYTES_MAX) {
                return Files.readString(file);
            }
        } catch (IOException e) {
            throw new ParameterException(
                    principal.command().commandLine(), "cannot read " + file, e);
        }
        throw new ParameterException(
                principal.command().commandLine(), file + " is larger than 1 MiB");
    }

    private static boolean allowsAll(AccessExplanation explanation) {
        return explanation.actions().stream().allMatch(ExplainOptions::isAllowed);
    }

    private static boolean isAllowed(ExplainedAction action) {
        return action.decision().equals("ALLOWED");
    }

    public static String asText(AccessExplanation explanation) {
        List<String> lines = new ArrayList<>();
        lines.add("as " + explanation.principalArn());
        for (ExplainedAction action : explanation.actions()) {
            String verdict =
                    isAllowed(action)
                            ? "allowed"
                            : action.enforced() ? "denied" : "denied, but only logged";
            lines.add(verdict + ": " + action.action() + " on " + action.resource());
            lines.add("  " + action.reason());
            for (ConsultedKey key : action.conditionKeys()) {
                lines.add(
                        "  "
                                + key.name()
                                + (key.values().isEmpty()
                                        ? " is absent"
                                        : " = "
                                                + key.values().stream()
                                                        .collect(
                                                                Collectors.joining(
                                                                        "\", \"", "\"", "\""))));
            }
            action.unmatched().forEach(line -> lines.add("  " + line));
        }
        lines.add(
                explanation
                        .error()
                        .map(error -> "the request fails: " + error)
                        .orElse(outcome(explanation)));
        return lines.stream()
                .map(line -> line.replaceAll("\\p{Cc}", " "))
                .collect(Collectors.joining("\n"));
    }

    private static String outcome(AccessExplanation explanation) {
        if (allowsAll(explanation)) {
            return "the request is allowed";
        }
        return explanation.actions().stream().anyMatch(it -> !isAllowed(it) && it.enforced())
                ? "the request goes on without what is denied"
                : "the request goes on, since denials are only logged";
    }
}
