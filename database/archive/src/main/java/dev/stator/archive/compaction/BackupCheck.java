package dev.stator.archive.compaction;

import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.NewBackups;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that the object store has the objects that new backups need, with one listing or one read
 * in each step. All backups that are requested during a round share the next round.
 *
 * <p>A round lists the run files of the backups' tables and of the system group, and then reads the
 * latest manifest. It reads a file only if the listing does not show it with its size, or if the
 * file has never been read. Damage is recorded in the draft, so the affected pins do not count as
 * restorable.
 */
final class BackupCheck {
    private final Epoch epoch;
    private final DraftManifest draft;
    private final ObjectCheck check;

    private NewBackups wanted = NewBackups.NONE;
    private NewBackups round = NewBackups.NONE;
    private long served;

    /**
     * The manifest's number at the start of the round. Later sorted runs are written and read back
     * within the round, so they need no check.
     */
    private long roundManifest;

    // The objects that the round is done with, and those that it must read. Neither is iterated.
    private final Set<String> passed = new HashSet<>();
    private final Set<String> unlisted = new HashSet<>();

    private record NeededFile(SortedRun sortedRun, int index) {}

    BackupCheck(Epoch epoch, DraftManifest draft, ObjectCheck check) {
        this.epoch = epoch;
        this.draft = draft;
        this.check = check;
    }

    void request(NewBackups latest) {
        wanted = latest;
    }

    /** Returns the request that the last completed round has served. */
    long served() {
        return served;
    }

    /** Returns whether there was something to do. */
    boolean step() throws IOException {
        if (served == round.request()) {
            if (served == wanted.request()) {
                return false;
            }
            round = wanted;
            roundManifest = draft.number();
        }
        // Merges replace sorted runs during a round, so each step asks the draft again.
        NavigableMap<String, NeededFile> remaining = remaining();
        if (!remaining.isEmpty()) {
            NeededFile first = remaining.firstEntry().getValue();
            if (unlisted.contains(remaining.firstKey())) {
                check.check(first.sortedRun(), first.index());
                // The check reads a run file and its copy.
                passed.addAll(List.of(remaining.firstKey(), remaining.firstKey() + Epoch.COPY));
            } else {
                list(remaining);
            }
        }
        if (passed.containsAll(remaining.keySet()) && !draft.isChanged() && check.checkManifest()) {
            served = round.request();
            passed.clear();
            unlisted.clear();
        }
        return true;
    }

    /** Returns the objects that the round has yet to see, by name. */
    private NavigableMap<String, NeededFile> remaining() {
        NavigableMap<String, NeededFile> remaining = new TreeMap<>();
        for (SortedRun sortedRun : draft.sortedRuns()) {
            for (int i = 0; i < sortedRun.files().size(); i++) {
                SortedRun.RunFile file = sortedRun.files().get(i);
                if (sortedRun.id().manifest() <= roundManifest && isNeeded(file)) {
                    String name = epoch.nameOf(sortedRun.id(), file.number());
                    remaining.put(name, new NeededFile(sortedRun, i));
                    if (file.hasCopy()) {
                        remaining.put(name + Epoch.COPY, new NeededFile(sortedRun, i));
                    }
                }
            }
        }
        remaining.keySet().removeIf(passed::contains);
        return remaining;
    }

    private boolean isNeeded(SortedRun.RunFile file) {
        return file.oldestMicrosOf(TableId.NONE).isPresent()
                || file.tables().keySet().stream().anyMatch(round.tables()::contains);
    }

    /** Lists one page, which begins at the first of the objects or a few names before it. */
    private void list(NavigableMap<String, NeededFile> remaining) throws IOException {
        String before = remaining.firstKey().substring(0, remaining.firstKey().length() - 1);
        List<ObjectStore.Listed> page =
                epoch.store().list(epoch.sortedRunsPrefix(), before, ObjectStore.LIST_MAX);
        Map<String, Long> sizes =
                page.stream()
                        .collect(
                                Collectors.toMap(
                                        ObjectStore.Listed::name,
                                        ObjectStore.Listed::sizeBytes,
                                        Math::min));
        Map<String, NeededFile> covered =
                page.size() < ObjectStore.LIST_MAX
                        ? remaining
                        : remaining.headMap(page.getLast().name(), true);
        covered.forEach((name, needed) -> {
            boolean isThere =
                    sizes.getOrDefault(name, 0L)
                                    == needed.sortedRun().files().get(needed.index()).sizeBytes()
                            && check.wasRead(needed.sortedRun(), needed.index());
            (isThere ? passed : unlisted).add(name);
        });
    }
}
