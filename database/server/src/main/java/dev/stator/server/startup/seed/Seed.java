package dev.stator.server.startup.seed;

import dev.stator.api.shapes.TableDescription;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.files.ItemFolder;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableStatus;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.DescribeTimeToLiveRequest;
import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.startup.seed.SeedFolder.ItemSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Creates the tables of a {@link SeedFolder} and loads their items, each table once. */
public final class Seed {
    private static final long POLL_MILLIS = 20;

    private final SeedFolder folder;
    private final SequencedMap<String, LocalCalls> regions;
    private final LocalCalls calls;
    private final SeedProgress progress;
    private final Consumer<String> report;

    /**
     * Reads a seed's definitions.
     *
     * @param regions the server's regions; the first gets the seed, and the others get replicas
     * @param progressFile the file that records what was loaded; null if the data does not outlive
     *     the process
     */
    public Seed(
            SeedConfig config,
            SequencedMap<String, LocalCalls> regions,
            @Nullable Path progressFile)
            throws IOException, SeedException {
        try {
            this.folder =
                    new SeedFolder(config.path(), List.copyOf(regions.keySet()), config.report());
        } catch (UnreadableFileException e) {
            throw new SeedException(e.withoutFlags());
        }
        this.report = config.report();
        this.regions = regions;
        this.calls = regions.firstEntry().getValue();
        this.progress = new SeedProgress(progressFile);
    }

    /**
     * Creates the missing tables, and loads their items. Replicas follow, and triggers come last.
     *
     * @param hasFunction whether the seed's account may invoke a function of that name
     * @param queues the ARNs of that account's queues
     */
    public void load(Predicate<String> hasFunction, List<String> queues)
            throws IOException, InterruptedException, SeedException {
        try {
            List<TableDefinition> global = new ArrayList<>();
            for (TableDefinition table : folder.tables()) {
                if (progress.isDone(table.name())) {
                    report.accept(
                            table.name()
                                    + ": seeded by an earlier start; its files are not loaded");
                } else if (load(table, folder.sources(table.name()))
                        && !table.replicas().isEmpty()) {
                    global.add(table);
                } else {
                    progress.finish(table.name());
                }
            }
            new SeedReplicas(regions, report).create(global);
            for (TableDefinition table : global) {
                progress.finish(table.name());
            }
            new SeedTriggers(calls, progress, hasFunction, queues, report).create(folder);
        } catch (UnreadableFileException e) {
            throw new SeedException(e.withoutFlags());
        }
    }

    /** Creates and loads a table. Returns false if it existed before the seed. */
    private boolean load(TableDefinition table, List<ItemSource> sources)
            throws IOException, InterruptedException, SeedException {
        String name = table.name();
        boolean exists = calls.describe(name).isPresent();
        if (!exists || progress.isBegun(name)) {
            List<ItemSource> files = new ArrayList<>();
            for (ItemSource source : sources) {
                if (Files.isDirectory(source.path())) {
                    for (Path file :
                            ItemFolder.dataFiles(
                                    source.path(), name, new SeedWarnings(report, false))) {
                        files.add(new ItemSource(file, false));
                    }
                } else {
                    files.add(source);
                }
            }
            progress.begin(name);
            if (!exists) {
                create(table);
            }
            report.accept(name + ": defined by " + table.origin());
            new SeedItems(calls, awaitActive(name), report).load(files);
            if (table.timeToLive().isPresent()) {
                enable(table.timeToLive().get(), name);
            }
            return true;
        }
        report.accept(name + ": was there before the seed, and stays as it is");
        return false;
    }

    private void enable(ApiRequest timeToLive, String table)
            throws InterruptedException, SeedException {
        try {
            calls.call(timeToLive);
        } catch (ApiException e) {
            // An interrupted start may have enabled it already.
            if (!isInForce(timeToLive, table)) {
                throw new SeedException("time to live of " + table + ": " + e.error().message());
            }
        }
    }

    private boolean isInForce(ApiRequest timeToLive, String table) throws InterruptedException {
        try {
            return timeToLive instanceof UpdateTimeToLiveRequest wanted
                    && calls.call(new DescribeTimeToLiveRequest(table))
                            instanceof DescribeTimeToLiveRequest.Response described
                    && described.attributeName().equals(Optional.of(wanted.attributeName()));
        } catch (ApiException e) {
            return false; // The failure of the update is reported.
        }
    }

    private void create(TableDefinition table) throws InterruptedException, SeedException {
        try {
            calls.call(table.request());
        } catch (ApiException e) {
            throw new SeedException(
                    table.origin()
                            + ": cannot create the table "
                            + table.name()
                            + ": "
                            + e.error().message());
        }
    }

    private TableDescription awaitActive(String table) throws InterruptedException, SeedException {
        while (true) {
            Optional<TableDescription> found = calls.describe(table);
            if (found.isEmpty()) {
                throw new SeedException("the table " + table + " was deleted while it was seeded");
            }
            if (found.get().tableStatus() == TableStatus.ACTIVE) {
                return found.get();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
