package dev.stator.tools.transfer;

import dev.stator.tools.client.StreamCalls.Description;
import dev.stator.tools.client.StreamCalls.Shard;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Decides which shards of a stream are read: each one after its parent, and only once. */
public final class ShardLineage {
    /** A shard that is no longer listed is remembered for twice the retention of a stream. */
    private static final Duration MEMORY = Duration.ofDays(2);

    private final ShardListings listings;
    private final Set<String> open;
    private final Map<String, Instant> finished;
    private final long lastChildrenNanos;
    private OptionalLong seemsEndedAtNanos = OptionalLong.empty();
    private boolean hasEnded;

    /**
     * @param open the ids of the shards that are being read
     * @param finished the shards that are not to be read, and about when they have ended
     * @param lastChildren for how long after a disabled stream's last shard a child is waited for
     */
    public ShardLineage(
            ShardListings listings,
            Set<String> open,
            Map<String, Instant> finished,
            Duration lastChildren) {
        this.listings = listings;
        this.open = new HashSet<>(open);
        this.finished = new HashMap<>(finished);
        lastChildrenNanos = lastChildren.toNanos();
    }

    public Map<String, Instant> finished() {
        return Map.copyOf(finished);
    }

    /** Returns about when a shard has ended, if it is finished. */
    public Optional<Instant> endOf(String shardId) {
        return Optional.ofNullable(finished.get(shardId));
    }

    /** Records that a shard was read to its end, or is not wanted. */
    public void finish(String shardId, Instant end) {
        open.remove(shardId);
        finished.put(shardId, end);
    }

    /** Returns whether the stream is disabled, and all its shards are finished. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /**
     * Returns the shards of the latest listing whose turn has come, and counts them as open. The
     * parent of each is finished, or has expired, or there is none.
     *
     * @param asOf about when the oldest record that is still to be read was written
     */
    public List<Shard> openNext(Instant asOf) {
        Description listing = listings.latest();
        Map<String, Shard> listed = new HashMap<>();
        listing.shards().forEach(shard -> listed.put(shard.id(), shard));
        listing.shards().stream()
                .filter(this::isKnown)
                .toList()
                .forEach(shard -> finishAncestors(shard, listed, asOf));
        List<Shard> next = new ArrayList<>();
        for (Shard shard : listing.shards()) {
            String parent = shard.parentId();
            boolean waits =
                    !finished.containsKey(parent)
                            && (open.contains(parent) || listed.containsKey(parent));
            if (!isKnown(shard) && !waits) {
                open.add(shard.id());
                next.add(shard);
            }
        }
        Instant old = Instant.now().minus(MEMORY);
        finished.entrySet()
                .removeIf(it -> it.getValue().isBefore(old) && !listed.containsKey(it.getKey()));
        noteEnd(listing);
        return next;
    }

    private boolean isKnown(Shard shard) {
        return open.contains(shard.id()) || finished.containsKey(shard.id());
    }

    /** An ancestor that an earlier listing has left out must not be read after its descendant. */
    private void finishAncestors(Shard shard, Map<String, Shard> listed, Instant asOf) {
        Shard parent = listed.get(shard.parentId());
        while (parent != null && !isKnown(parent)) {
            finished.put(parent.id(), asOf);
            parent = listed.get(parent.parentId());
        }
    }

    private void noteEnd(Description listing) {
        if (!open.isEmpty() || !listing.status().equals("DISABLED")) {
            seemsEndedAtNanos = OptionalLong.empty();
        } else if (seemsEndedAtNanos.isEmpty()) {
            seemsEndedAtNanos = OptionalLong.of(System.nanoTime());
            listings.hurry();
        }
        hasEnded =
                seemsEndedAtNanos.isPresent()
                        && listings.begunAtNanos() - seemsEndedAtNanos.getAsLong()
                                >= lastChildrenNanos;
    }
}
