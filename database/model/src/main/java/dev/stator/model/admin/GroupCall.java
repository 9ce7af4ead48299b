package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Tag;
import java.util.List;
import java.util.Optional;

/** The calls about groups and partitions. A page names its last group if another page follows. */
public sealed interface GroupCall<A> extends OperatorCall<A> {
    record ListGroups(Optional<String> startAfter) implements GroupCall<Groups> {}

    /** Groups as their nodes have reported them during this call. */
    record Groups(List<Group> groups, Optional<String> lastGroup) {}

    /**
     * @param table empty for the system group
     * @param leader the node that holds the lease; empty where none does
     */
    record Group(String group, String table, String leader, List<Replica> members) {}

    /**
     * @param missingEntries the log entries that it lacks; at least one for a member that does not
     *     follow the log
     * @param state empty from the first releases
     */
    record Replica(
            String node,
            @Default("\"STORAGE\"") String role,
            long missingEntries,
            Optional<ReplicaState> state) {
        public boolean is(ReplicaState other) {
            return state.equals(Optional.of(other));
        }
    }

    enum ReplicaState {
        /** It has all that its role needs, and keeps up with the leader if there is one. */
        OK,
        /** It lacks entries that were committed before the call. */
        BEHIND,
        /** It waits for its items. */
        INCOMPLETE,
        /** It has its items, and is fetching stream records from other nodes. */
        LACKS_RECORDS,
        /** Its node has no replica of the group. */
        MISSING,
        DAMAGED,
        STOPPED,
        /** Its node does not answer. */
        AWAY,
        /** Its node, or that of its leader, could not be asked. */
        UNKNOWN
    }

    /** Below feature level 10 the account and the table are ignored. */
    record ListPartitions(
            Optional<String> startAfter, Optional<String> account, Optional<String> table)
            implements GroupCall<Partitions> {
        public ListPartitions(Optional<String> startAfter) {
            this(startAfter, Optional.empty(), Optional.empty());
        }
    }

    record Partitions(List<Partition> partitions, Optional<String> lastGroup) {}

    /** Keys are in hexadecimal digits; the last partition's range has an empty end. */
    record Partition(
            String group,
            String account,
            String table,
            String index,
            String from,
            String to,
            String leader,
            long items,
            long sizeBytes,
            long readsPerSecond,
            long writesPerSecond,
            String heat,
            String split) {}

    /** Asks for the requests of partitions over time. An empty text selects all. */
    @Tag(value = 130, since = 9)
    record DescribeHeat(
            @Default("\"\"") String account,
            @Default("\"\"") String table,
            @Default("1") int seconds)
            implements GroupCall<Heat>, ForwardedCall.AboutNodes {}

    /**
     * @param from in seconds since 1970
     */
    record Heat(long from, long stepSeconds, long partitions, List<HeatRow> rows) {}

    record HeatRow(Partition partition, List<Integer> reads, List<Integer> writes) {}
}
