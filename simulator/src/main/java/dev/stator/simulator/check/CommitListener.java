package dev.stator.simulator.check;

import dev.stator.protocol.store.StoreWrite;

/**
 * Is told what was committed: every change of an item, each once, those of one item in the order of
 * the log.
 */
interface CommitListener {
    void committed(StoreWrite write);
}
