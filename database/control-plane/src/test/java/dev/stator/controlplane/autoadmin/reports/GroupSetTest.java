package dev.stator.controlplane.autoadmin.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.GroupId;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class GroupSetTest {
    private static final long[] PAGE_ENDS = {0, 4_096, 8_192, 1L << 40, Long.MIN_VALUE};

    @Test
    void itAgreesWithATreeAroundTheEndsOfItsPages() {
        Random random = new Random(1);
        GroupSet set = new GroupSet();
        NavigableSet<GroupId> tree = new TreeSet<>();
        for (int step = 0; step < 5_000; step++) {
            GroupId group =
                    new GroupId(
                            PAGE_ENDS[random.nextInt(PAGE_ENDS.length)] + random.nextInt(-2, 2));
            assertThat(set.after(group)).containsExactlyElementsOf(tree.tailSet(group, false));
            if (random.nextBoolean()) {
                set.add(group);
                tree.add(group);
            } else {
                set.remove(group);
                tree.remove(group);
            }
            assertThat(set.size()).isEqualTo(tree.size());
        }
    }
}
