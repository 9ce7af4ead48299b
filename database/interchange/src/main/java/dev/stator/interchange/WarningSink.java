package dev.stator.interchange;

import java.util.function.Consumer;

/**
 * Receives warnings about what a reader has guessed or skipped. By default their advice names
 * command-line flags.
 */
@FunctionalInterface
public interface WarningSink extends Consumer<String> {
    default void warn(Diagnostic diagnostic) {
        accept(diagnostic.withFlags());
    }

    /** Warns that a file also has rows for other tables. */
    default void otherTables(Diagnostic diagnostic) {
        warn(diagnostic);
    }

    /** Returns a sink that prefixes each warning with the name of a file. */
    default WarningSink forFile(String file) {
        WarningSink all = this;
        String prefix = file + ": ";
        return new WarningSink() {
            @Override
            public void accept(String warning) {
                all.accept(prefix + warning);
            }

            @Override
            public void warn(Diagnostic diagnostic) {
                all.warn(diagnostic.withPrefix(prefix));
            }

            @Override
            public void otherTables(Diagnostic diagnostic) {
                all.otherTables(diagnostic.withPrefix(prefix));
            }
        };
    }
}
