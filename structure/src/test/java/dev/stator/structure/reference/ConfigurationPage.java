package dev.stator.structure.reference;

import static dev.stator.structure.reference.Page.coded;
import static dev.stator.structure.reference.Page.link;
import static dev.stator.structure.reference.Page.markdown;

import dev.stator.server.config.EnvironmentVariable;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.config.NestedKey;
import dev.stator.server.config.Setting;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The page of the keys, the variables and the properties. */
public final class ConfigurationPage {
    private static final String VALUES =
            """
            A value that is exactly `${NAME}` is replaced by that environment variable, which must be set. Inside `{ }` and `[ ]`, YAML needs quotes around it. Other placeholders are refused, such as `${HOME}/data`, `${NAME:-default}`, `$NAME` or `!env NAME`: put the entire value into one variable. `$name` in lower case is refused only if that variable is set, because a secret may begin with `$`. So is `$NAME` as the secret of a client's key, but that raises an alarm. A URL is refused if its host has an underscore.

            `dataDir`, `archive` and `bucketStore` refuse a directory name that was probably meant as something else, such as `nas:/export`, `127.0.0.1:9000`, `off` or `~/data`. Give the full path, or write `./off`. If a directory of that name already holds data, the server uses it and logs a warning.
            """;

    private ConfigurationPage() {}

    /**
     * @param launcher the script that sets the flags of the JVM
     */
    public static String text(String launcher) {
        List<Setting<?>> settings =
                Stream.of(Setting.Command.values())
                        .flatMap(command -> Setting.of(command).stream())
                        .filter(setting -> !setting.key().isEmpty())
                        .distinct()
                        .sorted(Comparator.comparing(Setting::key))
                        .toList();
        Page page = new Page("Configuration", "the declarations of the settings");
        page.add(
                "`stator start` and `stator node` read the YAML file that `--config` names. A flag overrides its key; [commands](commands.md) lists the flags that have no key. Relative paths start at the file's directory. An unknown key or an invalid value ends the start with exit code 2.");
        page.add("## Keys");
        page.table(
                List.of("key", "flag", "command", "default", "meaning"),
                settings.stream().map(ConfigurationPage::row).toList());
        for (Setting<?> setting : settings) {
            if (!setting.nestedKeys().isEmpty()) {
                page.add("### " + setting.key());
                page.table(
                        List.of("key", "default", "meaning"),
                        setting.nestedKeys().stream().map(ConfigurationPage::row).toList());
            }
        }
        page.add("## Placeholders and directories").add(VALUES);
        page.add("## Environment variables");
        page.table(
                List.of("variable", "default", "meaning"),
                Stream.of(EnvironmentVariable.values())
                        .map(each ->
                                List.of(
                                        coded(each.name()),
                                        markdown(each.defaultText()),
                                        markdown(each.help())))
                        .toList());
        page.add(
                "For S3, a server also reads the variables of the AWS SDK, `AWS_CA_BUNDLE`, `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Without `HTTPS_PROXY`, it uses `HTTP_PROXY` for HTTPS too. A web identity's token goes to Amazon unless `AWS_ENDPOINT_URL_STS` is set. A profile with `role_arn` then also needs `AWS_REGION`. It takes its authorities from `-Djavax.net.ssl.trustStore`. Settings in the files of profiles must not be indented. SSO is not supported. A `credential_process` has no time limit, so run it under `timeout`.");
        page.add(
                "These are the tuning flags of a server. The second line is added for `stator node` on up to three processors. Linux adds huge pages and, below `768m`, `-XX:TrimNativeHeapInterval`.");
        page.code(
                List.of(
                        flags(launcher, "-XX:\\+UseG1GC[^$]+"),
                        flags(launcher, "-XX:MaxInlineLevel=5[^']+")));
        page.add(
                "With `--in-memory` and either `--seed-each-account` or `--stop-on-eof`, the server is taken to serve [tests](../use/testing.md), and gets these instead. It then needs less memory and is quick sooner, but is slower under a long load.");
        page.code(List.of(flags(launcher, "-XX:\\+UseSerialGC -XX:TieredStopAtLevel=1 -Xms[^}]+")));
        page.add("## Java properties");
        page.add(
                "Pass a property as in `JDK_JAVA_OPTIONS=-Dstator.shards=4`, and restart the server. Give all nodes of a cluster the same values.");
        addProperties(page, false);
        addProperties(page.add("### For tests only"), true);
        return page.text();
    }

    private static List<String> row(Setting<?> setting) {
        String commands =
                Stream.of(Setting.Command.values())
                        .filter(command -> Setting.of(command).contains(setting))
                        .map(command -> command.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(", "));
        String key = coded(setting.key());
        return List.of(
                setting.nestedKeys().isEmpty() ? key : link(key, "", setting.key()),
                coded(setting.flag()),
                commands,
                setting.isRequired() ? "required" : markdown(setting.defaultText()),
                markdown(setting.help()));
    }

    private static List<String> row(NestedKey<?> key) {
        return List.of(
                coded(key.key()),
                key.isRequired() ? "required" : key.defaultText(),
                markdown(key.help()));
    }

    private static String flags(String launcher, String pattern) {
        return Pattern.compile(pattern)
                .matcher(launcher)
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElseThrow();
    }

    private static void addProperties(Page page, boolean isForTests) {
        page.table(
                List.of("property", "default", "meaning"),
                Stream.of(JavaProperty.values())
                        .filter(each -> each.isForTests() == isForTests)
                        .map(each ->
                                List.of(
                                        coded(each.key()),
                                        each.defaultText(),
                                        markdown(each.help())))
                        .toList());
    }
}
