package dev.stator.tools.transfer;

import dev.stator.interchange.Notes;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.Shown;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.csv.CellType;
import dev.stator.interchange.csv.CsvOptions;
import dev.stator.interchange.files.ItemFile;
import dev.stator.interchange.files.ItemFolder;
import dev.stator.interchange.json.PlainTypes;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.transfer.Ledger.Totals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An import from the beginning, or from where one was interrupted, to the end. */
public final class Import {
    private static final int ROOM_BYTES_MAX = 32 << 20;
    private static final long TICK_MILLIS = 200;
    private static final long TICKS_PER_NOTE = 5;

    private final ImportPlan plan;
    private final TransferProgress progress;
    private volatile long bytesRead;
    private volatile long bytesReadBefore;
    private long ticks;
    private boolean isNoted = true;

    public Import(ImportPlan plan, TransferProgress progress) {
        this.plan = plan;
        this.progress = progress;
    }

    /**
     * What an import has done, earlier runs that were interrupted included.
     *
     * @param records all rows: those in the table, the replaced ones, the deletes and the bad ones
     * @param replaced rows whose key a later row has
     * @param knowsAllKeys false if more rows may have been replaced unnoticed
     * @param writeUnits what it has cost at least, without indexes
     * @param refusedSettings those of a created table that the server has not taken
     */
    public record Result(
            long records,
            long replaced,
            boolean knowsAllKeys,
            long deletes,
            long bad,
            long writeUnits,
            List<String> refusedSettings) {
        /** The rows that are items of the table. */
        public long stored() {
            return records - replaced - deletes - bad;
        }
    }

    /** Runs it. */
    public Result run() throws IOException, InterruptedException, TransferException {
        Optional<DumpedTable> dumped =
                plan.creates() ? Optional.of(DumpedTable.of(plan, progress)) : Optional.empty();
        List<Path> files = files();
        ImportPlan.Course course = plan.course();
        ImportState state = new ImportState(course.state(), files);
        Totals before = course.restart() ? Totals.NONE : state.read().orElse(Totals.NONE);
        if (before.records() > 0) {
            progress.note(
                    "continues after row %,d, where it was interrupted (%s; --restart starts over)"
                            .formatted(before.records(), course.state()));
        }
        try (BadRowLog badRows =
                        new BadRowLog(
                                course.badRows(),
                                before.badRowsBytes(),
                                plan.reading().encoding(),
                                files,
                                progress::bad);
                ClientLoop loop = new ClientLoop(plan.destination().authorities())) {
            Ledger ledger = new Ledger(roomBytes(), badRows, before, progress::note);
            ImportPlan.Destination to = plan.destination();
            Server server = new Server(loop, to.endpoint(), to.credentials());
            List<String> refused = List.of();
            if (dumped.isPresent()) {
                refused = restore(dumped.get(), files, server, ledger, state);
            } else {
                write(files, server, target(server), ledger, state);
            }
            Totals totals = ledger.totals();
            if (!course.keepsState() && refused.isEmpty()) {
                state.delete();
            }
            return new Result(
                    totals.records(),
                    totals.replaced(),
                    ledger.knowsAllKeys(),
                    totals.deletes(),
                    totals.bad(),
                    totals.writeUnits(),
                    refused);
        }
    }

    /** Creates, loads and completes a recovered table. Returns the settings that were refused. */
    private List<String> restore(
            DumpedTable dumped, List<Path> files, Server server, Ledger ledger, ImportState state)
            throws IOException, InterruptedException, TransferException {
        String key = server.credentials().key().id();
        Optional<String> loaded =
                plan.course().restart() ? Optional.empty() : state.lastStepOf(key);
        try (PatientClient client = server.client()) {
            if (loaded.isPresent() && isStillThere(client)) {
                dumped.policies().finish(loaded.get(), client);
                return List.of();
            }
            Target target = create(dumped, server, state);
            state.forgetLastStep();
            String arn = target.table().arn();
            dumped.policies().reportLock(arn, client);
            write(files, server, target, ledger, state);
            state.write(ledger.totals());
            List<String> refused = dumped.complete(client);
            if (refused.isEmpty() && dumped.policies().needsLock()) {
                state.noteLastStep(key, arn);
            }
            dumped.policies().open(arn, client);
            return refused;
        } catch (RefusedException e) {
            throw e.asFailure("table " + plan.table());
        }
    }

    private boolean isStillThere(PatientClient client)
            throws RefusedException, TransferException, InterruptedException {
        try {
            var _ = known(client);
            return true;
        } catch (RefusedException e) {
            if (e.isOfResourcePolicy() || e.errorType().equals("ResourceNotFoundException")) {
                return e.isOfResourcePolicy();
            }
            throw e;
        }
    }

    private Notes notes() {
        return progress::note;
    }

    private List<Path> files() throws IOException, TransferException {
        List<Path> files = new ArrayList<>();
        for (Path path : plan.files()) {
            files.addAll(
                    Files.isDirectory(path)
                            ? ItemFolder.dataFiles(path, tableName(), notes())
                            : List.of(path));
        }
        Path badRows = plan.course().badRows();
        for (Path file : files) {
            if (badRows != null && Files.exists(badRows) && Files.isSameFile(badRows, file)) {
                throw new TransferException(
                        "--bad-rows would overwrite "
                                + file
                                + ", which is being imported; give another file");
            }
        }
        return files;
    }

    /** The table may be given by its ARN. */
    private String tableName() {
        return plan.table().substring(plan.table().lastIndexOf('/') + 1);
    }

    /** What is under way takes several times its size in the file. */
    private static int roomBytes() {
        return (int) Math.min(ROOM_BYTES_MAX, Runtime.getRuntime().maxMemory() / 16);
    }

    private void write(
            List<Path> files, Server server, Target target, Ledger ledger, ImportState state)
            throws IOException, InterruptedException, TransferException {
        long totalBytes = 0;
        for (Path file : files) {
            totalBytes += Files.size(file);
        }
        double whole = Math.max(1, totalBytes);
        long skip = ledger.totals().records();
        boolean isResumed = skip > 0;
        try (ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();
                ImportRun run = new ImportRun(target, server, plan, ledger)) {
            ticker.scheduleWithFixedDelay(
                    () -> tick(whole, ledger, state),
                    TICK_MILLIS,
                    TICK_MILLIS,
                    TimeUnit.MILLISECONDS);
            try {
                long done = 0;
                for (Path file : files) {
                    try (RecordReader reader =
                            new ItemFile(file, options(target.table()))
                                    .open(notes(), read -> bytesRead = read)) {
                        while (skip > 0 && reader.next() != null) {
                            skip--;
                        }
                        run.write(reader);
                    }
                    bytesRead = 0;
                    done += Files.size(file);
                    bytesReadBefore = done;
                }
                run.finish();
                if (!isResumed && ledger.totals().records() > ledger.totals().bad()) {
                    run.askedTypes().report(progress::note);
                }
                makeForNothing(target.toMake(), ledger.totals());
            } catch (UnreadableFileException e) {
                run.finish();
                if (ledger.totals().records() > 0) {
                    progress.note(
                            "imported or reported before the following error: "
                                    + Shown.counted(ledger.totals().records(), "row"));
                }
                throw e;
            } finally {
                ticker.shutdownNow();
            }
        }
    }

    private void tick(double wholeBytes, Ledger ledger, ImportState state) {
        ticks++;
        Totals totals = ledger.totals();
        double read = (bytesReadBefore + bytesRead) / wholeBytes;
        progress.now(read * ledger.share(), totals.records());
        if (isNoted && ticks % TICKS_PER_NOTE == 0) {
            try {
                state.write(totals);
            } catch (IOException e) {
                isNoted = false;
                progress.note("cannot be resumed, since " + e + "; see --state");
            }
        }
    }

    private ItemFile.Options options(TableKeys table) {
        ImportPlan.Reading reading = plan.reading();
        Map<String, CellType> types = new HashMap<>(reading.types());
        table.types()
                .forEach((name, type) -> types.put(name, CellType.of(type.name()).orElseThrow()));
        return new ItemFile.Options(
                reading.format(),
                reading.encoding(),
                new CsvOptions(
                        reading.separator(),
                        reading.columns(),
                        types,
                        table.schema().names(),
                        reading.decimalComma(),
                        reading.rules()),
                new PlainTypes(named(CellType.S), named(CellType.N)),
                tableName());
    }

    /** The attributes for which a type was asked. */
    private Set<String> named(CellType type) {
        return plan.reading().types().entrySet().stream()
                .filter(each -> each.getValue() == type)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** A file without rows makes an empty table; one of bad rows only may have another key. */
    private void makeForNothing(@Nullable NewTable toMake, Totals totals)
            throws TransferException, InterruptedException {
        if (toMake != null && totals.bad() == 0) {
            toMake.make();
        } else if (toMake != null && totals.bad() == totals.records()) {
            progress.note("created no table " + plan.table() + ", as no row fits it");
        }
    }

    /** The state is noted before the table is created. It shows later runs that it is theirs. */
    private Target create(DumpedTable dumped, Server server, ImportState state)
            throws IOException, InterruptedException, TransferException {
        Optional<Totals> before = state.read();
        boolean exists = exists(server);
        if (exists && before.isEmpty()) {
            throw new TransferException(
                    "the table %s exists, and stays as it is; --create needs a new one"
                            .formatted(plan.table()));
        }
        if (!exists && !plan.course().restart() && before.orElse(Totals.NONE).records() > 0) {
            state.delete();
            throw new TransferException(
                    "the table %s, which an earlier run has loaded, is gone; the next run starts over"
                            .formatted(plan.table()));
        }
        if (!exists) {
            state.write(Totals.NONE);
        }
        try {
            return new Target(
                    NewTable.make(plan.table(), dumped.createRequest(), server, progress), null);
        } catch (TransferException e) {
            if (!exists && !exists(server)) {
                state.delete();
            }
            throw e;
        }
    }

    private boolean exists(Server server) throws InterruptedException, TransferException {
        try (PatientClient client = server.client()) {
            var _ = known(client);
            return true;
        } catch (RefusedException e) {
            if (!e.errorType().equals("ResourceNotFoundException")) {
                throw e.asFailure("table " + plan.table());
            }
            return false;
        }
    }

    private Target target(Server server) throws InterruptedException, TransferException {
        try (PatientClient client = server.client()) {
            return new Target(known(client), null);
        } catch (RefusedException e) {
            if (!e.errorType().equals("ResourceNotFoundException")) {
                throw e.asFailure("table " + plan.table());
            }
            if (plan.key() == null) {
                throw new TransferException(
                        e.asFailure("table " + plan.table()).getMessage()
                                + "; --key NAME creates it",
                        e);
            }
            NewTable table = new NewTable(plan.table(), plan.key(), server, progress);
            return new Target(table.keys(), table);
        }
    }

    private TableKeys known(PatientClient client)
            throws RefusedException, TransferException, InterruptedException {
        TableKeys table = TableKeys.of(plan.table(), client);
        if (plan.key() != null) {
            table.checkKey(plan.key());
        }
        return table;
    }
}
