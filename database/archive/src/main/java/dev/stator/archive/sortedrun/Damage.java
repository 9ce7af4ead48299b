package dev.stator.archive.sortedrun;

import java.util.List;

/**
 * What is wrong with a run file.
 *
 * @param cause a sentence that names the object
 * @param lost has the keys of the blocks that cannot be read. It is empty if the run file's copy
 *     has them, or if only its index is damaged
 */
public record Damage(boolean isMissing, String cause, List<SortedRunRange> lost) {
    public Damage {
        lost = List.copyOf(lost);
    }
}
