package dev.stator.storagenode.partition;

import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import java.util.List;
import java.util.Optional;

/**
 * The replication group of a leader that is asked to split.
 *
 * @param undrained what the split has to wait for
 */
record SplittingGroup(List<LogEntry> log, List<Member> members, Optional<String> undrained)
        implements SplitProposer.GroupView {
    @Override
    public Optional<String> obstacle() {
        return Optional.empty();
    }

    @Override
    public long roundTripNanos() {
        return 0;
    }

    @Override
    public long nextLsn() {
        return log.size() + 1L;
    }
}
