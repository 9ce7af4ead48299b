package dev.stator.server.startup.seed;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.WarningSink;
import java.util.function.Consumer;

/**
 * Reports the warnings of the file readers. A seed has no flags, so it advises changes of the file.
 *
 * @param isShared whether the file is read once for each of its tables, so that no row is left out
 */
record SeedWarnings(Consumer<String> report, boolean isShared) implements WarningSink {
    @Override
    public void accept(String message) {
        report.accept(message);
    }

    @Override
    public void warn(Diagnostic warning) {
        report.accept(warning.withoutFlags());
    }

    @Override
    public void otherTables(Diagnostic warning) {
        if (!isShared) {
            warn(warning);
        }
    }
}
