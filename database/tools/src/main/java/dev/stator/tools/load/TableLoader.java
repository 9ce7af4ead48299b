package dev.stator.tools.load;

import dev.stator.tools.load.TableSpec.Form;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Creates a table and fills it by BatchWriteItem. Batches that fail are sent again. */
public final class TableLoader {
    private static final int PARTS = 10;

    /** Fewer items are written as one part: a tenth of them is too short for a rate. */
    private static final long ITEMS_IN_PARTS_MIN = 100_000;

    /** A pass sends each pending batch once. It ends after this time, also with a dead server. */
    private static final long PASS_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final int FAILED_PASSES_MAX = 5;
    private static final int PAUSE_MILLIS = 200;

    private final BenchClient client;
    private final TableSpec tables;
    private final Form form;

    public TableLoader(BenchClient client, TableSpec tables, Form form) {
        this.client = client;
        this.tables = tables;
        this.form = form;
    }

    /**
     * Creates the table and waits for it.
     *
     * @return false if there is such a table already
     */
    public boolean create() throws IOException, InterruptedException, BenchException {
        return client.tables().create(tables.name(form), form);
    }

    /**
     * Writes the items, and reports the rate of each tenth of a large table. A table that is not
     * new keeps the tenths that it has, so an interrupted load resumes.
     */
    void fill(long items, boolean isNew) throws IOException, InterruptedException, BenchException {
        int parts = items < ITEMS_IN_PARTS_MIN ? 1 : PARTS;
        Batches.Range all = new Batches.Range(0, items);
        boolean mayBeThere = !isNew;
        for (int part = 0; part < parts; part++) {
            Batches.Range range = all.part(part, parts);
            mayBeThere = mayBeThere && has(range.to() - 1);
            if (mayBeThere) {
                continue;
            }
            long began = System.nanoTime();
            RequestStats stats = write(range.from(), range.to());
            double seconds = (System.nanoTime() - began) / (double) TimeUnit.SECONDS.toNanos(1);
            client.progress()
                    .note(
                            String.format(
                                    Locale.ROOT,
                                    "loaded %d of %d items into %s: %.0f items/s%s",
                                    range.to(),
                                    items,
                                    client.name(),
                                    range.items() / seconds,
                                    stats.errorCount() == 0 ? "" : ", retried " + stats.errors()));
        }
    }

    private boolean has(long item) throws IOException, InterruptedException, BenchException {
        boolean collections = form == Form.COLLECTIONS;
        return client.tables()
                .has(tables.name(form), collections, Batches.keysOf(item, collections));
    }

    /** Writes the items with an index from {@code from} to before {@code to}. */
    public RequestStats write(long from, long to) throws InterruptedException, BenchException {
        // The last item goes last and alone, since it marks the range as complete.
        RequestStats stats = write(new Batches.Range(from, to - 1));
        stats.addLater(write(new Batches.Range(to - 1, to)));
        return stats;
    }

    private RequestStats write(Batches.Range range) throws InterruptedException, BenchException {
        List<Batches> sources = new ArrayList<>();
        for (int i = 0; i < client.drivers(); i++) {
            sources.add(new Batches(tables, form, range.part(i, client.drivers())));
        }
        String activity = "loading " + client.name();
        RequestStats total = new RequestStats();
        int failedPasses = 0;
        while (!sources.stream().allMatch(Batches::isWritten)) {
            if (failedPasses == FAILED_PASSES_MAX) {
                throw new BenchException(
                        "loading into " + client.name() + " failed: " + total.errors());
            }
            Thread.sleep((long) failedPasses * PAUSE_MILLIS);
            sources.forEach(Batches::rewind);
            RequestStats pass =
                    client.drive(activity, sources, new Pacing.ClosedLoop(), PASS_NANOS);
            failedPasses = pass.successes() == 0 ? failedPasses + 1 : 0;
            total.addLater(pass);
        }
        return total;
    }
}
