package dev.stator.protocol.messages;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;

/** Between routers and global admission control (GAC), which has the address of MemDS. */
@Tag(51)
public sealed interface TokenMessage extends Message {
    /** The claims in one message at most. */
    int CLAIMS_MAX = 1_000;

    /** A router asks for tokens. Without claims it only asks whether the node answers. */
    @Tag(value = 1, since = FeatureLevel.THROTTLING)
    @To(Address.Role.MEMDS)
    record AskTokens(long callId, List<TokenClaim> claims) implements TokenMessage {
        public AskTokens {
            claims = List.copyOf(claims);
        }
    }

    /** Answers {@link AskTokens} with one grant for each claim, in their order. */
    @Tag(value = 2, since = FeatureLevel.THROTTLING)
    @To(Address.Role.ROUTER)
    record GrantTokens(long callId, List<Grant> grants) implements TokenMessage {
        public GrantTokens {
            grants = List.copyOf(grants);
        }
    }

    /**
     * Names the bucket for the reads or for the writes of a table or global index.
     *
     * @param owner the identity of the table or index
     */
    record BucketId(TableId owner, Access access) {}

    /**
     * A router's request for tokens from one bucket. It holds all that a GAC node needs, so that
     * the node may have started just now.
     */
    record TokenClaim(
            BucketId bucket, Terms terms, LastGrant last, Usage usage, WantedTokens want) {
        /** Returns whether the router has no requests. Its terms may then be out of date. */
        public boolean isIdle() {
            return want.units() == 0;
        }
    }

    /**
     * The size of a bucket.
     *
     * @param growsWithPeaks whether auto-admin raises the rate when it learns of a peak
     */
    record Terms(double unitsPerSecond, double capacityUnits, boolean growsWithPeaks) {}

    /**
     * What the router remembers of the bucket.
     *
     * @param grantedBy the node that made the last grant; empty if there was none
     * @param balanceUnits the most that the bucket can hold now
     */
    record LastGrant(Optional<NodeId> grantedBy, @Signed double balanceUnits) {}

    /**
     * The traffic at one router.
     *
     * @param spentUnits since the last claim; negative if refunds outweigh
     * @param demandPerSecond the units of all requests, throttled ones included
     * @param consumedPerSecond the units of the admitted requests
     * @param isOverloaded whether the router has found that the nodes are overloaded
     */
    record Usage(
            @Signed double spentUnits,
            double demandPerSecond,
            double consumedPerSecond,
            boolean isOverloaded) {}

    /**
     * How many tokens a router wants to hold.
     *
     * @param units zero if it gives all back
     * @param waitingUnits the part that requests wait for
     * @param requestUnits the mean cost of a request; a smaller grant would only cause debt
     */
    record WantedTokens(double units, double waitingUnits, double requestUnits) {}

    /**
     * The tokens that a router holds from its claim on. They replace those that it held before.
     *
     * @param isScarce whether the bucket is nearly empty, so that asking again at once is useless
     * @param share the fraction of the rate that the router keeps when no GAC node answers
     * @param balanceUnits the unspent units of the bucket, at GAC and at all routers
     */
    record Grant(double units, boolean isScarce, double share, @Signed double balanceUnits) {}
}
