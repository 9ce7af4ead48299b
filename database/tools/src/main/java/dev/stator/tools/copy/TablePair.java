package dev.stator.tools.copy;

import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.tools.transfer.RetryingClient;
import dev.stator.tools.transfer.TableKeys;
import dev.stator.tools.transfer.TableScan;
import dev.stator.tools.transfer.TransferException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The source and the target of a command. */
final class TablePair implements AutoCloseable {
    /** The segments of a scan: each has a page in memory. */
    private static final int SEGMENTS_MAX = 8;

    final PairPlan plan;
    final CopyProgress progress;
    final RemoteTable source;
    final RemoteTable target;

    /**
     * @param retriesForEver whether an outage is waited out, however long it is
     */
    TablePair(PairPlan plan, CopyProgress progress, boolean retriesForEver) {
        this.plan = plan;
        this.progress = progress;
        Consumer<String> outages = retriesForEver ? progress::note : null;
        source = new RemoteTable("source", plan.from(), plan, outages);
        target = new RemoteTable("target", plan.to(), plan, outages);
    }

    /** Finds both tables, and checks that they fit. */
    void require() throws InterruptedException, TransferException {
        source.require();
        target.require();
        checkFit();
    }

    void checkFit() throws TransferException {
        if (source.id().equals(target.id())) {
            throw new TransferException(
                    source
                            + " and "
                            + target
                            + " are the same table, or one is in a copy of the other's data directory");
        }
        if (!source.schema().equals(target.schema())) {
            throw new TransferException(
                    "%s has the key %s, and %s has %s"
                            .formatted(
                                    source,
                                    TableKeys.keyText(source.schema()),
                                    target,
                                    TableKeys.keyText(target.schema())));
        }
    }

    /** Throws if writes to the target would reach the source. */
    void checkIndependent() throws TransferException {
        if (source.name().equals(target.name())
                && hasReplica(source, target)
                && hasReplica(target, source)) {
            throw new TransferException(
                    source + " and " + target + " are replicas of one global table");
        }
    }

    private static boolean hasReplica(RemoteTable table, RemoteTable other) {
        return !table.region().equals(other.region())
                && table.description()
                        .member("Replicas")
                        .texts("/RegionName")
                        .contains(other.region());
    }

    /** Returns the positions at which a scan begins. */
    List<String> segments() {
        return Collections.nCopies(Math.min(SEGMENTS_MAX, plan.connections()), TableScan.AT_START);
    }

    /**
     * Returns why the target must not be written, if it is the table that the application uses, or
     * is about to be.
     *
     * @param saved the checkpoint in the state folder
     */
    Optional<String> whyTargetIsLive(Optional<Checkpoint> saved)
            throws InterruptedException, TransferException {
        // Either table is enough, since the other may have been restored, with a new id and no tag.
        if (saved.isPresent()
                && (saved.get().sourceId().equals(target.id())
                        || saved.get().targetId().equals(source.id()))) {
            return Optional.of(
                    live("the checkpoint in " + plan.state() + " is of the other direction"));
        }
        return whyTagForbids(CutoverTag.valueOf(target));
    }

    /** Throws if a target with this value of the cut-over's tag must not be written. */
    void checkTag(Optional<String> tag) throws InterruptedException, TransferException {
        refuse(whyTagForbids(tag));
    }

    private static void refuse(Optional<String> why) throws TransferException {
        if (why.isPresent()) {
            throw new TransferException(why.get());
        }
    }

    private Optional<String> whyTagForbids(Optional<String> tag)
            throws InterruptedException, TransferException {
        if (tag.isEmpty() || CutoverTag.isSuperseded(tag.get(), source)) {
            return Optional.empty();
        }
        return Optional.of(
                CutoverTag.isBegun(tag.get())
                        ? ("a cut-over to %s has begun. If it was interrupted, run 'stator copy --follow' or"
                                        + " 'stator cutover' with its --state folder; without that folder,"
                                        + " --lose-target-writes overwrites the target")
                                .formatted(target)
                        : live("a cut-over has given it the tag " + CutoverTag.KEY));
    }

    private String live(String evidence) {
        return ("%s is the live table: %s. If the application uses it, swap --from and --to."
                        + " If not, --lose-target-writes lets a copy or repair overwrite it")
                .formatted(target, evidence);
    }

    /** Throws if the target is the table that the application uses. */
    void checkTargetIsNotLive(Optional<Checkpoint> saved)
            throws InterruptedException, TransferException {
        refuse(whyTargetIsLive(saved));
    }

    /** Returns a writer that stops at a cut-over to the target. */
    TargetWriter writer() {
        return writer(() -> checkTargetIsNotLive(Optional.empty()));
    }

    /** Returns a writer that also stops if either table is replaced by another of its name. */
    TargetWriter writer(RetryingClient.Permission permission) {
        return new TargetWriter(
                target,
                plan,
                () -> {
                    source.describe();
                    target.describe();
                    permission.check();
                });
    }

    /** Reads a chunk of keys from both tables, the source first. */
    List<ItemPair> read(List<Item> keys) throws InterruptedException, TransferException {
        Map<PlacementKey, Item> ofSource = source.get(keys);
        Map<PlacementKey, Item> ofTarget = target.get(keys);
        List<ItemPair> pairs = new ArrayList<>(keys.size());
        for (Item key : keys) {
            PlacementKey placed = source.schema().placementKey(key);
            pairs.add(new ItemPair(key, ofSource.get(placed), ofTarget.get(placed)));
        }
        return pairs;
    }

    @Override
    public void close() {
        source.close();
        target.close();
    }
}
