package dev.stator.archive.compaction;

import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.Layer;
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
 * Checks that the store has what new backups need, with one listing or one read in each step. All
 * backups that ask during a round share the next.
 *
 * <p>A round lists the parts of the backups' tables and of the system group, and then reads the
 * latest manifest. It reads a part only if the listing does not show it with its size, or if nobody
 * has read it yet. What is wrong goes into the draft, where it keeps the pins from being whole.
 */
final class BackupCheck {
    private final Epoch epoch;
    private final Draft draft;
    private final ObjectCheck check;

    private NewBackups wanted = NewBackups.NONE;
    private NewBackups round = NewBackups.NONE;
    private long served;

    /** A layer that begins at a later manifest is written and read back within the round. */
    private long roundManifest;

    // The objects that the round is done with, and those that it must read. Neither is iterated.
    private final Set<String> passed = new HashSet<>();
    private final Set<String> unlisted = new HashSet<>();

    private record Needed(Layer layer, int index) {}

    BackupCheck(Epoch epoch, Draft draft, ObjectCheck check) {
        this.epoch = epoch;
        this.draft = draft;
        this.check = check;
    }

    void demand(NewBackups latest) {
        wanted = latest;
    }

    /** Returns the demand of the last round that has ended. */
    long served() {
        return served;
    }

    /** Returns whether there was something to do. */
    boolean step() throws IOException {
        if (served == round.demand()) {
            if (served == wanted.demand()) {
                return false;
            }
            round = wanted;
            roundManifest = draft.number();
        }
        // Merges replace layers during a round, so each step asks the draft again.
        NavigableMap<String, Needed> left = left();
        if (!left.isEmpty()) {
            Needed first = left.firstEntry().getValue();
            if (unlisted.contains(left.firstKey())) {
                check.check(first.layer(), first.index());
                // The check reads a part and its copy.
                passed.addAll(List.of(left.firstKey(), left.firstKey() + Epoch.COPY));
            } else {
                list(left);
            }
        }
        if (passed.containsAll(left.keySet()) && !draft.isChanged() && check.checkManifest()) {
            served = round.demand();
            passed.clear();
            unlisted.clear();
        }
        return true;
    }

    /** Returns the objects that the round has yet to see, by name. */
    private NavigableMap<String, Needed> left() {
        NavigableMap<String, Needed> left = new TreeMap<>();
        for (Layer layer : draft.layers()) {
            for (int i = 0; i < layer.parts().size(); i++) {
                Layer.Part part = layer.parts().get(i);
                if (layer.id().manifest() <= roundManifest && isNeeded(part)) {
                    String name = epoch.nameOf(layer.id(), part.number());
                    left.put(name, new Needed(layer, i));
                    if (part.hasCopy()) {
                        left.put(name + Epoch.COPY, new Needed(layer, i));
                    }
                }
            }
        }
        left.keySet().removeIf(passed::contains);
        return left;
    }

    private boolean isNeeded(Layer.Part part) {
        return part.oldestMicrosOf(TableId.NONE).isPresent()
                || part.tables().keySet().stream().anyMatch(round.tables()::contains);
    }

    /** Lists one page, which begins at the first of the objects or a few names before it. */
    private void list(NavigableMap<String, Needed> left) throws IOException {
        String before = left.firstKey().substring(0, left.firstKey().length() - 1);
        List<ObjectStore.Listed> page =
                epoch.store().list(epoch.layersPrefix(), before, ObjectStore.LIST_MAX);
        Map<String, Long> sizes =
                page.stream()
                        .collect(
                                Collectors.toMap(
                                        ObjectStore.Listed::name,
                                        ObjectStore.Listed::sizeBytes,
                                        Math::min));
        Map<String, Needed> covered =
                page.size() < ObjectStore.LIST_MAX
                        ? left
                        : left.headMap(page.getLast().name(), true);
        covered.forEach((name, needed) -> {
            boolean isThere =
                    sizes.getOrDefault(name, 0L)
                                    == needed.layer().parts().get(needed.index()).sizeBytes()
                            && check.wasRead(needed.layer(), needed.index());
            (isThere ? passed : unlisted).add(name);
        });
    }
}
