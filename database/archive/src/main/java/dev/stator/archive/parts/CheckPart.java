package dev.stator.archive.parts;

import dev.stator.archive.sortedrun.Damage;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.RunFileCheck;
import dev.stator.archive.sortedrun.SortedRun;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads run files, one in each step, and fails at the first that is not intact. */
final class CheckPart implements PartRun {
    private final Epoch epoch;
    private final SortedRun files;
    private int next;

    CheckPart(Epoch epoch, SortedRun files) {
        this.epoch = epoch;
        this.files = files;
    }

    @Override
    public @Nullable PartResult step() throws IOException {
        Optional<Damage> damage = RunFileCheck.damageOf(epoch, files, next);
        if (damage.isPresent()) {
            throw new IOException(damage.get().cause());
        }
        return ++next < files.files().size() ? null : new PartResult.Checked();
    }
}
