package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.plant.PlantedBug;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Mistakes that are made on purpose, each of which must be caught within so many seeds as stand
 * beside it, with faults of every kind or with those that it needs. A checker that catches none of
 * them proves nothing.
 */
@Tag("slow")
class PlantedBugTest {
    /** From the first seed on, so many. */
    private record Search(long firstSeed, int seedsMax, List<Fault> faults) {
        static Search anyFaults(long firstSeed, int seedsMax) {
            return new Search(firstSeed, seedsMax, List.of(Fault.values()));
        }
    }

    private static final Map<PlantedBug, Search> SEARCHES = searches();

    /**
     * Mistakes that are to be seen at the ports, before any client suffers; and by which checker.
     */
    private static final Map<PlantedBug, String> SEEN_AT_PORTS =
            Map.of(
                    PlantedBug.ACKNOWLEDGE_BEFORE_SYNC,
                    "synced logs",
                    PlantedBug.FORGET_PROMISES,
                    "synced logs",
                    PlantedBug.CUT_UNFLUSHED_LOG,
                    "flushes",
                    PlantedBug.TRUST_EXPIRED_LEASE,
                    "grants",
                    PlantedBug.NO_SILENCE_AFTER_RESTART,
                    "grants",
                    PlantedBug.SKIP_INDEX_CHANGE,
                    "feeds",
                    PlantedBug.KEEP_STALE_VECTORS,
                    "searches",
                    PlantedBug.RUN_AHEAD_OF_LEVEL,
                    "feature level",
                    PlantedBug.SEND_TO_OLDER_NODE,
                    "feature level",
                    PlantedBug.RAISE_LEVEL_ALONE,
                    "feature level");

    /** Each begins with a seed that shows the mistake, and is short until histories change. */
    private static Map<PlantedBug, Search> searches() {
        Map<PlantedBug, Search> searches = new EnumMap<>(PlantedBug.class);
        for (PlantedBug bug : PlantedBug.values()) {
            searches.put(bug, Search.anyFaults(1, 60));
        }
        for (PlantedBug bug :
                List.of(
                        PlantedBug.READ_FROM_ANY_REPLICA,
                        PlantedBug.FORGET_ACCEPTED,
                        PlantedBug.VOTE_TWICE,
                        PlantedBug.READ_IN_ONE_ROUND,
                        PlantedBug.FORGET_LOST_CHANGES)) {
            searches.put(bug, Search.anyFaults(2, 60));
        }
        searches.put(PlantedBug.SERVE_FROM_BOTH_HALVES, Search.anyFaults(23, 60));
        searches.put(PlantedBug.TRUST_SHORT_CHANGE_LOG, Search.anyFaults(19, 60));
        searches.put(PlantedBug.END_UNKNOWN_SHARD, Search.anyFaults(12, 60));
        searches.put(PlantedBug.RENEW_WITHDRAWN_LEASE, Search.anyFaults(19, 60));
        searches.put(PlantedBug.READ_WITHOUT_LEASE, Search.anyFaults(6, 60));
        searches.put(PlantedBug.UNSTARTED_AS_FAILURE, Search.anyFaults(4, 60));
        searches.put(PlantedBug.TRUST_EXPIRED_LEASE, Search.anyFaults(6, 60));
        searches.put(PlantedBug.ANSWER_UNCOMMITTED, Search.anyFaults(4, 60));
        searches.put(PlantedBug.FORGET_CHANGES_OF_OTHERS, Search.anyFaults(14, 60));
        searches.put(PlantedBug.KEEP_FIRST_POLICY, new Search(1, 3, List.of()));
        searches.put(PlantedBug.COMMIT_DENIED_TRANSACTION, new Search(1, 3, List.of()));
        // Some need a turn of events that only some faults bring about.
        searches.put(
                PlantedBug.SERVE_EVENTUAL_FOR_EVER, new Search(1, 30, List.of(Fault.PARTITION)));
        searches.put(PlantedBug.RECOVER_SLOT_BY_SLOT, new Search(12, 30, List.of(Fault.HUNT)));
        searches.put(PlantedBug.SKIP_FRAME_CHECKSUM, new Search(1, 5, List.of(Fault.CORRUPT)));
        searches.put(PlantedBug.SWAP_IN_ONE_STEP, new Search(15, 30, List.of(Fault.HUNT)));
        searches.put(PlantedBug.VOTE_THOUGH_REMOVED, new Search(20, 30, List.of(Fault.HUNT)));
        searches.put(PlantedBug.COUNT_FORMER_MEMBERS, new Search(20, 30, List.of(Fault.HUNT)));
        searches.put(
                PlantedBug.RESTORED_DISK_VOTES,
                new Search(9, 60, List.of(Fault.DAMAGE, Fault.CRASH)));
        searches.put(
                PlantedBug.READ_CLOCK_ONCE_PER_BATCH,
                new Search(63, 100, List.of(Fault.HUNT, Fault.PAUSE)));
        return searches;
    }

    /**
     * Bugs are looked for side by side, so that no search begins a history beyond the last. Those
     * of snapshots are found by {@code SnapshotCopyTest}, that of backlogs by {@code
     * BacklogCatchUpTest}, those of time to live by {@link ExpiringItemsTest}, that of indexes by
     * {@code LaggingIndexTest}, those of starting nodes by {@link EntryTest}, those of the archive
     * by {@link ArchivedHistoryTest} and {@link RecoveryHistoryTest}, those of global tables by
     * {@code GlobalHistoryTest}, those of elections by {@code GrayFailureCheckerTest}.
     */
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @EnumSource(
            value = PlantedBug.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {
                "NONE",
                "SNAPSHOT_AHEAD_OF_POSITION",
                "RESUME_ANOTHER_SNAPSHOT",
                "KEEP_ENTRY_WITHOUT_CONTENT",
                "EXPIRE_RENEWED_ITEM",
                "FORGET_FOUND_EXPIRIES",
                "KEEP_OLD_EXPIRIES",
                "SETTLE_ABOVE_PREPARED",
                "BASE_SKIPS_ITEM",
                "LOAD_SKIPS_ITEM",
                "SKIP_PART_OF_JOB",
                "SKIP_PART_OF_MERGE",
                "FORGET_OWED_RUN",
                "DELETE_DOUBTED_OBJECT",
                "HIDE_LOST_BACKUPS",
                "HIDE_LOST_WINDOWS",
                "SKIP_SWEEP",
                "HIDE_GENESIS_FROM_STRANGERS",
                "TELL_NO_GROUPS",
                "GRANT_TO_DEAF_LEADER",
                "DENY_HEARD_LEADER",
                "IGNORE_SLOW_NODES",
                "DISTANCE_AS_SLOWNESS",
                "PASS_THE_FENCE",
                "PURGE_EARLY",
                "DROP_UNCHANGED_WRITES",
                "HIDE_TRIMMED_RECORDS",
                "EXPIRE_WITH_NEW_VERSION",
                "SILENCE_AS_REMOVAL",
                "OVERSTATE_ARRIVALS",
                "ADMIT_ANY_TERM"
            })
    void aPlantedBugIsCaught(PlantedBug bug) {
        Search search = SEARCHES.getOrDefault(bug, Search.anyFaults(1, 0));
        RunOptions options = RunOptions.DEFAULT.withBug(bug).withFaults(search.faults());
        Optional<Verdict> caught =
                new SeedRunner(options, 1, true, verdict -> {})
                        .run(
                                search.firstSeed(),
                                search.firstSeed() + search.seedsMax() - 1,
                                () -> true);
        assertThat(caught).as("%s in %d seeds", bug, search.seedsMax()).isPresent();
        if (SEEN_AT_PORTS.containsKey(bug)) {
            assertThat(caught.orElseThrow().violations().getFirst().property().toString())
                    .isEqualTo(SEEN_AT_PORTS.get(bug));
        }
        Verdict verdict = caught.orElseThrow();
        System.out.printf(
                "%s is caught at seed %d by %s; %s%n",
                bug,
                verdict.seed(),
                verdict.violations().getFirst().property().toString(),
                verdict.summary().getLast());
    }

    @Test
    void thereAreTwelveAtLeast() {
        assertThat(PlantedBug.values()).hasSizeGreaterThan(12);
    }
}
