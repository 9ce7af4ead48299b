package dev.stator.protocol.globaltables;

import dev.stator.generator.Fixed;
import dev.stator.generator.Signed;
import dev.stator.generator.Withers;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * How far one replica of a global table has replicated its writes to the others.
 *
 * @param remotes one for each replica to which it has begun to send
 * @param terms the last terms of its replicator, the present one last
 * @param epoch rises when a replica was removed or has lost writes. All regions adopt the highest,
 *     and catch each other up
 * @param completed the last round for which it has done its part
 * @param request the number of the last verification that an operator has requested in its region
 */
@Withers
public record ReplicaProgress(
        List<ToRemote> remotes,
        List<Term> terms,
        long epoch,
        Optional<Round> completed,
        long request)
        implements ReplicaProgressWithers {
    public static final ReplicaProgress NONE =
            new ReplicaProgress(List.of(), List.of(), 0, Optional.empty(), 0);

    /**
     * The progress towards one remote region.
     *
     * @param isSeeded whether the remote region has got all that this replica had when it began to
     *     send
     * @param arrivedUpToMillis the remote region has all writes that were acknowledged here before
     *     this time, by this region's clock; zero while it is not seeded
     * @param arrivedUpToSaves the same point in time, as the number of saves that had been made
     *     before it
     * @param epoch the last one in which a pass to the remote region has both begun and ended
     * @param seenTerm the id of the remote region's term that this replica has last seen
     * @param verified by a replica's id, its last request that a verification has answered
     * @param findings how many differences the verifications have found
     */
    @Withers
    public record ToRemote(
            String replicaId,
            boolean isSeeded,
            @Signed long arrivedUpToMillis,
            long arrivedUpToSaves,
            long epoch,
            @Fixed long seenTerm,
            SequencedMap<String, Long> verified,
            long findings)
            implements ReplicaProgressToRemoteWithers {
        public static ToRemote of(String replicaId) {
            return new ToRemote(replicaId, false, 0, 0, 0, 0, new TreeMap<>(), 0);
        }

        public long verifiedFor(String requesterId) {
            return verified.getOrDefault(requesterId, 0L);
        }
    }

    /**
     * The time for which one process has replicated the table.
     *
     * @param saves how often the progress had been saved by the term's end, in all terms
     */
    public record Term(@Fixed long id, long saves) {}

    /**
     * A period in which all regions complete their passes.
     *
     * @param replicaIds the participating replicas, sorted
     */
    public record Round(long number, long epoch, List<String> replicaIds) {}

    public Optional<ToRemote> toRemote(String replicaId) {
        return remotes.stream().filter(remote -> remote.replicaId().equals(replicaId)).findFirst();
    }

    public long saves() {
        return terms.isEmpty() ? 0 : terms.getLast().saves();
    }

    /** Returns false if the replica may have been restored to a time before an earlier progress. */
    public boolean continues(ReplicaProgress earlier) {
        if (earlier.terms.isEmpty()) {
            return true;
        }
        Term seen = earlier.terms.getLast();
        return terms.stream().anyMatch(term -> term.id == seen.id && term.saves >= seen.saves);
    }
}
