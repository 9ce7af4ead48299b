package dev.stator.simulator.cluster;

/** How often MemDS nodes of a process have learnt of a change of a table; its routers look. */
final class TableChangeCounter {
    private long changes;

    void changed() {
        changes++;
    }

    long changes() {
        return changes;
    }
}
