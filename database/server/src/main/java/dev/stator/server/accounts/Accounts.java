package dev.stator.server.accounts;

import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.context.TriggerRules;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.faults.Faults;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.server.startup.seed.LocalCalls;
import dev.stator.server.startup.seed.Seed;
import dev.stator.server.startup.seed.SeedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Does the work on the accounts of an embedded cluster. The methods block, and only one at a time
 * may run for an account.
 */
public final class Accounts {
    private final List<Region> regions;
    private final Optional<SeedConfig> seed;
    private final boolean hasRemoteRegions;
    private final SavedStates states;

    /** The accounts whose first seed has failed. No request of theirs has been served since. */
    private final Set<String> halfSeeded = ConcurrentHashMap.newKeySet();

    /**
     * @param regions the first gets the seed
     */
    public Accounts(List<Region> regions, EmbeddedConfig config, MemoryBudget memory) {
        this.regions = regions;
        this.seed = config.seed();
        this.hasRemoteRegions = !config.settings().get(Setting.PEERS).isEmpty();
        this.states = new SavedStates(memory.savedStateBytes());
    }

    private List<RegionalAccount> of(String accountId) {
        return regions.stream().map(region -> new RegionalAccount(accountId, region)).toList();
    }

    /**
     * Loads the seed at the server's start.
     *
     * @param progressFile see {@link Seed}
     */
    public void seed(String accountId, SeedConfig config, @Nullable Path progressFile)
            throws IOException, InterruptedException, SeedException {
        load(accountId, newSeed(accountId, config, progressFile));
    }

    private Seed newSeed(String accountId, SeedConfig config, @Nullable Path progressFile)
            throws IOException, SeedException {
        SequencedMap<String, LocalCalls> calls = new LinkedHashMap<>();
        of(accountId).forEach(account -> calls.put(account.region().name(), account.router()));
        return new Seed(config, calls, progressFile);
    }

    private void load(String accountId, Seed read)
            throws IOException, InterruptedException, SeedException {
        TriggerRules rules = regions.getFirst().routers().triggerRules();
        read.load(
                function -> rules.hasFunction(accountId, function),
                rules.queues().apply(accountId));
    }

    /** Seeds an account that has nothing, or only what a seed has left that failed. */
    void seedIfEmpty(String accountId) throws InterruptedException {
        if (halfSeeded.contains(accountId)) {
            clear(accountId, () -> {});
        }
        for (RegionalAccount account : of(accountId)) {
            if (!account.isEmpty()) {
                return;
            }
        }
        replaceBySeed(accountId, () -> halfSeeded.add(accountId));
        halfSeeded.remove(accountId);
    }

    /**
     * @param triggersEnded runs before the first table is deleted
     */
    void reset(String accountId, Runnable triggersEnded) throws InterruptedException {
        replaceBySeed(accountId, () -> clear(accountId, triggersEnded));
    }

    /** Reads the seed's definitions first, so that a mistake in them deletes nothing. */
    private void replaceBySeed(String accountId, AccountQueues.Work clearing)
            throws InterruptedException {
        if (seed.isEmpty()) {
            clearing.run();
            return;
        }
        try {
            // The start has printed what there is to say about the files.
            Seed read = newSeed(accountId, new SeedConfig(seed.get().path(), _ -> {}), null);
            clearing.run();
            load(accountId, read);
        } catch (IOException | SeedException e) {
            throw ApiException.validation(
                    "The seed cannot be loaded: " + StartFailures.describe(e));
        }
    }

    private void clear(String accountId, Runnable triggersEnded) throws InterruptedException {
        AccountRemoval removal = new AccountRemoval(of(accountId));
        if (hasRemoteRegions) {
            removal.checkReplicasAreLocal();
        }
        removal.removeTriggers();
        triggersEnded.run();
        removal.removeTriggers(); // One may have been created meanwhile.
        removal.removeData();
        halfSeeded.remove(accountId);
    }

    void drop(String accountId, boolean keepsStates, Runnable triggersEnded)
            throws InterruptedException {
        clear(accountId, triggersEnded);
        regions.forEach(region -> region.onDropped().accept(accountId));
        if (!keepsStates) {
            states.deleteAll(accountId);
        }
    }

    void save(String accountId, String name) throws InterruptedException {
        states.save(of(accountId), name);
    }

    void restore(String accountId, String name, Runnable triggersEnded)
            throws InterruptedException {
        List<SavedState> saved = states.find(accountId, name);
        clear(accountId, triggersEnded);
        for (int i = 0; i < saved.size(); i++) {
            saved.get(i).restore(new RegionalAccount(accountId, regions.get(i)));
        }
    }

    void deleteState(String accountId, String name) {
        states.delete(accountId, name);
    }

    /**
     * @param regionName counts only if the server has several regions
     */
    RegionalAccount in(String accountId, String regionName) {
        Region region =
                regions.stream()
                        .filter(each -> each.name().equals(regionName))
                        .findFirst()
                        .orElse(regions.getFirst());
        return new RegionalAccount(accountId, region);
    }

    Instant setTime(String accountId, TestCall.SetTime call, Faults faults)
            throws InterruptedException {
        return new AccountTime(of(accountId), faults).set(call);
    }

    TestCall.TestAccount describe(String accountId) throws InterruptedException {
        return new TestCall.TestAccount(accountId, of(accountId).getFirst().tableNames().size());
    }
}
