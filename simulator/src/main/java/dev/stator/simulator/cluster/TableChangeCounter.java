package dev.stator.simulator.cluster;

/**
 * Counts the table changes that the MemDS nodes of a process have received. Its routers poll the
 * count.
 */
final class TableChangeCounter {
    private long changes;

    void changed() {
        changes++;
    }

    long changes() {
        return changes;
    }
}
