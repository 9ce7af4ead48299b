package dev.stator.server.startup.seed;

import dev.stator.interchange.Notes;
import dev.stator.interchange.Remark;
import java.util.function.Consumer;

/**
 * Reports what the readers of files say. A seed has no flags, so it advises changes of the file.
 *
 * @param isShared whether the file is read once for each of its tables, so that no row is left out
 */
record SeedRemarks(Consumer<String> report, boolean isShared) implements Notes {
    @Override
    public void accept(String note) {
        report.accept(note);
    }

    @Override
    public void remark(Remark remark) {
        report.accept(remark.withoutFlags());
    }

    @Override
    public void otherTables(Remark remark) {
        if (!isShared) {
            remark(remark);
        }
    }
}
