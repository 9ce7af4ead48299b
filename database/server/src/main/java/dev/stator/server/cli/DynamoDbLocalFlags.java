package dev.stator.server.cli;

import dev.stator.server.config.ConfigException;
import dev.stator.server.config.EnvironmentVariable;
import dev.stator.server.config.Setting;
import java.io.File;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the command line of DynamoDB Local ("DynamoDB local usage notes", developer guide) into
 * that of {@code stator start}. Its flags may follow {@code start} or stand in its place, also
 * behind the flags that Java takes: {@code -jar DynamoDBLocal.jar -sharedDb}.
 */
final class DynamoDbLocalFlags {
    /** The most database files of DynamoDB Local that a warning lists. */
    private static final int FILES_NAMED_MAX = 3;

    private final Deque<String> rest;
    private final List<String> translated = new ArrayList<>();
    private final Consumer<String> notes;

    private DynamoDbLocalFlags(List<String> arguments, Consumer<String> notes) {
        this.rest = new ArrayDeque<>(arguments);
        this.notes = notes;
    }

    /**
     * Returns the arguments for Stator. Stator's own flags are unchanged.
     *
     * <p>DynamoDB Local listens on all addresses and has no flag for one. So for its command line,
     * the address comes from the variable STATOR_DYNAMODB_LOCAL_HOST, which the container image
     * sets.
     *
     * @param notes receives a warning for each flag whose effect differs from that in DynamoDB
     *     Local
     * @throws ConfigException if a flag lacks its value
     */
    static List<String> translate(
            List<String> arguments, Map<String, String> environment, Consumer<String> notes) {
        DynamoDbLocalFlags flags = new DynamoDbLocalFlags(arguments, notes);
        String first = arguments.isEmpty() ? "" : arguments.getFirst();
        if (first.equals("start")) {
            flags.translated.add(flags.rest.remove());
        } else if (first.matches("-(jar|[DX].+|port(=.*)?)") || isLocalOnlyFlag(first)) {
            flags.translated.addAll(List.of("start", Setting.AS_DYNAMODB_LOCAL.flag()));
            String host =
                    environment.getOrDefault(
                            EnvironmentVariable.STATOR_DYNAMODB_LOCAL_HOST.name(), "");
            if (!host.isEmpty()
                    && arguments.stream().noneMatch(word -> word.matches("--host(=.*)?"))) {
                flags.translated.add("--host=" + host);
            }
        } else {
            return first.matches("-(help|version)") ? List.of("-" + first) : arguments;
        }
        while (!flags.rest.isEmpty()) {
            flags.translate(flags.rest.remove());
        }
        return flags.translated;
    }

    private static boolean isLocalOnlyFlag(String argument) {
        return argument.matches(
                "--?(sharedDb|inMemory|dbPath|cors|delayTransientStatuses|optimizeDbBeforeStartup|disableTelemetry)(=.*)?");
    }

    private void translate(String argument) {
        int equals = argument.indexOf('=');
        String flag = equals < 0 ? argument : argument.substring(0, equals);
        String attached = equals < 0 ? null : argument.substring(equals + 1);
        switch (isLocalOnlyFlag(argument) ? flag.replace("--", "-") : flag) {
            case "-inMemory" -> translated.add("--in-memory");
            case "-port" -> translated.add("--port=" + value(flag, attached));
            case "-dbPath" -> dbPath(value(flag, attached));
            case "-help", "-version" -> translated.add("-" + flag);
            case "-jar" -> jar(value(flag, attached));
            case "-cors" ->
                    translated.add(Setting.ALLOWED_ORIGINS.flag() + "=" + value(flag, attached));
            case "-delayTransientStatuses" ->
                    notes.accept(flag + " has no effect: a table is ACTIVE as soon as it serves");
            case "-sharedDb",
                    "-optimizeDbBeforeStartup",
                    "-disableTelemetry",
                    "-Djava.library.path",
                    "-Dsqlite4java.library.path" -> {
                // Stator either behaves this way by default, or has no use for the flag.
            }
            default -> {
                if (flag.matches("-[DX].+")) {
                    notes.accept(flag + " has no effect: flags for Java go into STATOR_JAVA_OPTS");
                } else {
                    translated.add(argument);
                }
            }
        }
    }

    private String value(String flag, @Nullable String attached) {
        if (attached != null) {
            return attached;
        }
        if (rest.isEmpty() || rest.element().startsWith("-")) {
            throw new ConfigException(flag + " needs a value");
        }
        return rest.remove();
    }

    private static void jar(String name) {
        if (!name.toLowerCase(Locale.ROOT).contains("dynamodb")) {
            throw new ConfigException(
                    "-jar " + name + ": only DynamoDBLocal.jar stands for 'stator start'");
        }
    }

    private void dbPath(String directory) {
        translated.add("--data-dir=" + directory);
        String[] databases = new File(directory).list((_, name) -> name.endsWith(".db"));
        if (databases != null && databases.length > 0) {
            List<String> named =
                    List.of(databases).stream().sorted().limit(FILES_NAMED_MAX).toList();
            notes.accept(
                    "the files of DynamoDB Local in %s (%s) are neither read nor changed; 'stator export' and 'stator import' copy its tables"
                            .formatted(directory, String.join(", ", named)));
        }
    }
}
