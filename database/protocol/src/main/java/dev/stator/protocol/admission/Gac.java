package dev.stator.protocol.admission;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.ThrottlingMessage.Peak;
import dev.stator.protocol.messages.ThrottlingMessage.PeaksSeen;
import dev.stator.protocol.messages.TokenMessage.AskTokens;
import dev.stator.protocol.messages.TokenMessage.BucketId;
import dev.stator.protocol.messages.TokenMessage.Grant;
import dev.stator.protocol.messages.TokenMessage.GrantTokens;
import dev.stator.protocol.messages.TokenMessage.TokenClaim;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One node of global admission control (ATC'22, section 4.2): it grants routers tokens from the
 * {@linkplain GlobalBucket buckets} of tables.
 *
 * <p>All its state is soft. A claim carries the terms of its bucket and the balance that the router
 * last received. So the node needs no metadata, talks to no other GAC node, and serves any bucket
 * that a router brings to it. Routers choose the node by the {@link GacRing}. Owned by one thread.
 */
public final class Gac {
    /** At the bound the least recently claimed bucket is forgotten; routers bring it back. */
    static final int BUCKETS_MAX = 100_000;

    private final Address self;
    private final Consumer<Envelope> send;

    /** The least recently claimed first. */
    private final SequencedMap<BucketId, GlobalBucket> buckets = new LinkedHashMap<>();

    /** The last known leading auto-admin. It raises on-demand capacities. */
    private @Nullable Address admin;

    private long cleanedAtNanos;

    public Gac(Address self, Consumer<Envelope> send) {
        this.self = self;
        this.send = send;
    }

    public void reportTo(Address leader) {
        admin = leader;
    }

    /** Answers a router. */
    public void receive(Address router, AskTokens request, long nowNanos) {
        if (buckets.isEmpty()) {
            cleanedAtNanos = nowNanos;
        }
        List<Grant> grants = new ArrayList<>();
        for (TokenClaim claim : request.claims()) {
            GlobalBucket bucket = buckets.get(claim.bucket());
            if (bucket == null) {
                bucket = new GlobalBucket(self.node(), claim, nowNanos);
            }
            buckets.putLast(claim.bucket(), bucket);
            if (buckets.size() > BUCKETS_MAX) {
                buckets.pollFirstEntry();
            }
            grants.add(bucket.grant(router, claim, nowNanos));
        }
        send.accept(new Envelope(self, router, new GrantTokens(request.callId(), grants)));
    }

    /** Drops unused buckets and reports peaks. Call it at least once a second. */
    public void tick(long nowNanos) {
        if (buckets.isEmpty() || nowNanos - cleanedAtNanos < LocalBuckets.REFRESH_NANOS) {
            return;
        }
        cleanedAtNanos = nowNanos;
        buckets.values().forEach(bucket -> bucket.expire(nowNanos));
        buckets.values().removeIf(bucket -> bucket.isAtRest(nowNanos));
        reportPeaks();
    }

    /** Reports the on-demand capacities of which more than half is in use. */
    private void reportPeaks() {
        List<Peak> peaks = new ArrayList<>();
        buckets.forEach((id, bucket) -> {
            long consumed = (long) bucket.consumedPerSecond();
            if (bucket.terms().growsWithPeaks() && consumed > bucket.terms().unitsPerSecond() / 2) {
                peaks.add(new Peak(id.owner(), id.access(), consumed));
            }
        });
        if (!peaks.isEmpty() && admin != null) {
            send.accept(new Envelope(self, admin, new PeaksSeen(peaks)));
        }
    }

    int bucketCount() {
        return buckets.size();
    }
}
