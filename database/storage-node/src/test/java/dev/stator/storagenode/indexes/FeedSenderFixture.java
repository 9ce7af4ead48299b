package dev.stator.storagenode.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.IndexStatus;
import dev.stator.protocol.messages.IndexMessage.ApplyChanges;
import dev.stator.storagenode.indexes.IndexedTable.Envelope;

/** An {@link IndexedTable}, and the steps that tests of its feed have in common. */
abstract class FeedSenderFixture {
    /** Of the colors, these two are in different partitions of the index. */
    static final String LOW = "c5";

    static final String HIGH = "c4";

    static final int BIG_CHARS = 100_000;

    final IndexedTable table = new IndexedTable();

    void checkSame() {
        assertThat(table.indexed()).isEqualTo(table.expected());
    }

    void defineActive() {
        table.define(IndexStatus.ACTIVE);
        table.settle();
    }

    /** The one request that is in flight. */
    Envelope onlyRequest() {
        assertThat(table.requests()).hasSize(1);
        return table.requests().getFirst();
    }

    Replica electSource() {
        Replica old = table.table.elect();
        assertThat(old).isNotNull();
        return old;
    }

    /** Commits a write and lets the feed read what to send. */
    void commitAndRead() {
        table.table.commitAll();
        table.table.leader().completeScans();
    }

    /** The new leader learns where the index is, and reads what to send. */
    void askOnly() {
        while (table.requests().isEmpty()) {
            table.deliver(table.wire.getFirst());
            commitAndRead();
        }
    }

    static boolean isFor(Envelope envelope, IndexedTable.Group group) {
        return envelope.message() instanceof ApplyChanges request
                && request.group().equals(group.id);
    }
}
