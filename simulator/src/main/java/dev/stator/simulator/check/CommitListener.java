package dev.stator.simulator.check;

import dev.stator.protocol.store.StoreWrite;

/** Receives every committed change of an item exactly once, in log order for each item. */
interface CommitListener {
    void committed(StoreWrite write);
}
