package dev.stator.server.roles.node;

import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Determines the memory budget at a start, and reports an invalid or insufficient one. */
public final class ProcessMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessMemory.class);

    private ProcessMemory() {}

    /**
     * @param hasStores false if the data is in the heap, so that no store uses the rest of the
     *     budget
     */
    public static MemoryBudget budget(int nodes, boolean hasStores) throws StartException {
        MemoryBudget budget;
        try {
            budget = MemoryBudget.ofProcess(nodes);
        } catch (IllegalArgumentException e) {
            throw new StartException(new StartFailure.WrongSetting(String.valueOf(e.getMessage())));
        }
        if (hasStores) {
            budget.shortfall().ifPresent(LOG::warn);
            LOG.info(
                    "the memory budget is {} MiB, of which the heap has {} and a block cache {}",
                    budget.totalBytes() >> 20,
                    budget.heapBytes() >> 20,
                    budget.blockCacheBytes() >> 20);
        }
        return budget;
    }
}
