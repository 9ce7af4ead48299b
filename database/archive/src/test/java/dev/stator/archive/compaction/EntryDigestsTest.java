package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.log.Digests;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.EntriesDigest;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the comparison of copies whose ranges end at random entries, while memory is short. */
class EntryDigestsTest {
    private static final int GROUPS = 20;
    private static final int ENTRIES_PER_SECOND = 50;
    private static final int LAG_SECONDS = 60;
    private static final int SECONDS = 300;

    private static EntriesDigest entry(int group, long lsn, boolean isWrong) {
        long micros = lsn * 1_000_000 / ENTRIES_PER_SECOND;
        var version =
                new ArchiveRecord.ItemVersion(
                        OneGroup.key(lsn), micros, OneGroup.item(isWrong ? "wrong" : "right"));
        return Digests.recordOf(
                new ArchiveRecord.Entry(new GroupId(group), new TableId(1), lsn, List.of(version)));
    }

    /** Returns the digests of the entries above one LSN up to another, as a node cuts them. */
    private static List<EntriesDigest> digests(
            int group, long afterLsn, long lastLsn, long wrongLsn) {
        List<EntriesDigest> digests = new ArrayList<>();
        for (long lsn = afterLsn + 1; lsn <= lastLsn; lsn++) {
            EntriesDigest next = entry(group, lsn, lsn == wrongLsn);
            digests.add(
                    !digests.isEmpty() && Digests.continues(digests.getLast(), next)
                            ? Digests.join(digests.removeLast(), next)
                            : next);
        }
        return digests;
    }

    @Test
    void aFormerLeadersWrongCopyIsFoundInAJoinedRange() {
        EntryDigests digests = new EntryDigests(0);
        digests.remember(TestArchive.node(0), entry(0, 1, false), KeyRange.ALL);
        for (long lsn = 2; lsn <= 100; lsn++) {
            digests.remember(TestArchive.node(1), entry(0, lsn, false), KeyRange.ALL);
        }

        assertThat(digests(0, 1, 100, 2))
                .map(copies -> digests.compare(TestArchive.node(0), copies))
                .singleElement()
                .isNotNull();
    }

    @Test
    void eachWrongCopyIsFoundAndNoOther() {
        long seed = new Random().nextLong();
        Random random = new Random(seed);
        // That is an eighth of the ranges that come during the followers' lag.
        EntryDigests digests =
                new EntryDigests((long) EntryDigests.RANGE_BYTES * GROUPS * LAG_SECONDS / 8);
        long[][] reached = new long[3][GROUPS];
        long[] wrongLsns = random.longs(GROUPS, 1, 100L * ENTRIES_PER_SECOND).toArray();
        List<Long> found = new ArrayList<>();
        for (int second = 0; second < SECONDS; second++) {
            for (int node = 0; node < 3; node++) {
                for (int group = 0; group < GROUPS; group++) {
                    long lsn =
                            (long) (second - (node == 0 ? 0 : LAG_SECONDS)) * ENTRIES_PER_SECOND
                                    - random.nextInt(3);
                    for (EntriesDigest each :
                            digests(
                                    group,
                                    reached[node][group],
                                    lsn,
                                    node == 2 ? wrongLsns[group] : 0)) {
                        reached[node][group] = each.lsn();
                        if (node == 0) {
                            digests.remember(TestArchive.node(node), each, KeyRange.ALL);
                            continue;
                        }
                        EntryDigests.Difference difference =
                                digests.compare(TestArchive.node(node), each);
                        if (difference != null) {
                            assertThat(wrongLsns[group])
                                    .as("seed %d", seed)
                                    .isBetween(
                                            difference.copies().firstLsn(),
                                            difference.copies().lsn());
                            found.add((long) group);
                        }
                    }
                }
            }
        }

        assertThat(found).as("seed %d", seed).hasSize(GROUPS).doesNotHaveDuplicates();
    }
}
