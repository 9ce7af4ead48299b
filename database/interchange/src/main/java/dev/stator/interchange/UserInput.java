package dev.stator.interchange;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Finds the mistakes in a typed path or URL that a parser would accept, or would not name. */
public final class UserInput {
    /** The placeholders of shells, Compose, Kubernetes, Windows and templates. */
    public static final String PLACEHOLDER =
            "\\$\\{.*}|\\$\\(.+\\)|\\$?\\{\\{.+}}|%[A-Z_][A-Z0-9_]{2,}%|\\$[A-Z_][A-Z0-9_]+|\\$env:\\w+|<%.+%>|<[\\w -]+>";

    private static final Pattern UNEXPANDED =
            Pattern.compile(
                    "^~[\\w-]*$|^(~[\\w.-]*|%\\w+%)[/\\\\]|(^|/)\\$\\w+(/|$)|" + PLACEHOLDER);

    private UserInput() {}

    public static boolean isUnexpanded(String path) {
        return UNEXPANDED.matcher(path).find();
    }

    /** Reads the path of a flag. One that a shell should have expanded must exist as it is. */
    public static Path path(String text, Function<String, RuntimeException> refusal) {
        if (isUnexpanded(text) && !Files.exists(Path.of(text))) {
            throw refusal.apply(
                    "'"
                            + text
                            + "' has a placeholder or ~ that nothing has expanded; write the path out");
        }
        return Path.of(text);
    }

    /**
     * Returns advice to append to the error for an invalid URL, or nothing. Java's HTTP clients
     * reject a host with an underscore.
     */
    public static String hostAdvice(String url) {
        return url.matches("(?s)(\\w+://)?([^/?#]*@)?[\\w.-]*_[^/?#@]*([/?#].*)?")
                ? "; a host name cannot have an underscore: use an alias without one, or the address"
                : "";
    }
}
