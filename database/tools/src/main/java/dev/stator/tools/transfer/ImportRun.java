package dev.stator.tools.transfer;

import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.OversizeRecord;
import dev.stator.interchange.RecordReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The writing half of an import: takes records in their order and brings them into a table. */
final class ImportRun implements AutoCloseable {
    private static final int CHUNK_RECORDS = 200;
    private static final int CHUNK_BYTES = 256 << 10;
    private static final long SEEN_KEYS_BYTES_MAX = 128 << 20;

    private final Target target;
    private final AskedTypes asked;
    private final Ledger ledger;
    private final List<Lane> lanes = new ArrayList<>();
    private final List<PatientClient> clients = new ArrayList<>();
    private final ExecutorService readers =
            Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
    private final BlockingQueue<CompletableFuture<List<Row>>> inOrder = new LinkedBlockingQueue<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    ImportRun(Target target, Server server, ImportPlan plan, Ledger ledger) {
        asked = new AskedTypes(plan.reading().types());
        int connections = plan.destination().connections();
        Pacer pacer = new Pacer(plan.course().unitsPerSecond());
        long keyBytes = Math.min(SEEN_KEYS_BYTES_MAX, Runtime.getRuntime().maxMemory() / 8);
        this.target = target;
        this.ledger = ledger;
        for (int i = 0; i < connections; i++) {
            PatientClient client = server.client();
            clients.add(client);
            Lane lane =
                    new Lane(
                            target.table(),
                            client,
                            ledger,
                            pacer,
                            new SeenKeys(keyBytes / connections));
            lanes.add(lane);
            start(lane::run);
        }
        start(this::distribute);
    }

    private interface Step {
        void run() throws Exception;
    }

    private void start(Step step) {
        writers.execute(() -> {
            try {
                step.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Exception | Error e) {
                failure.compareAndSet(null, e);
            }
        });
    }

    /** Writes all records of a file; returns while the last ones are under way. */
    void write(RecordReader reader) throws IOException, InterruptedException, TransferException {
        List<ItemRecord> records = new ArrayList<>();
        byte[] heading = reader.heading();
        int bytes = 0;
        for (ItemRecord record = reader.next(); record != null; record = reader.next()) {
            boolean isOversize = record instanceof OversizeRecord;
            if (!isOversize) {
                records.add(record);
                bytes += record.sizeBytes();
            }
            if (records.size() == CHUNK_RECORDS || bytes >= CHUNK_BYTES || isOversize) {
                write(new RecordChunk(records, bytes, heading));
                records = new ArrayList<>();
                bytes = 0;
            }
            if (record instanceof OversizeRecord oversize) {
                // Its text streams from the file to the bad rows, after those before it.
                finish();
                ledger.refuse(oversize, heading);
            }
        }
        write(new RecordChunk(records, bytes, heading));
    }

    private void write(RecordChunk chunk) throws InterruptedException, TransferException {
        while (!ledger.tryOpen(chunk)) {
            checkFailure();
        }
        checkFailure();
        inOrder.add(
                CompletableFuture.supplyAsync(
                        () -> {
                            List<Row> rows = chunk.rows(target, asked);
                            if (rows.isEmpty()) {
                                ledger.advance();
                            }
                            return rows;
                        },
                        readers));
    }

    /** Hands rows to lanes, in the order of the input. */
    private void distribute() throws InterruptedException, ExecutionException, TransferException {
        while (true) {
            for (Row row : inOrder.take().get()) {
                target.prepare();
                lanes.get(Math.floorMod(row.key().hashCode(), lanes.size())).put(row);
            }
        }
    }

    /** Waits until all that was given is written. */
    void finish() throws InterruptedException, TransferException {
        while (!ledger.awaitIdle()) {
            checkFailure();
        }
    }

    AskedTypes askedTypes() {
        return asked;
    }

    private void checkFailure() throws TransferException {
        Throwable problem = failure.get();
        if (problem instanceof ExecutionException wrapped && wrapped.getCause() != null) {
            problem = wrapped.getCause();
        }
        if (problem instanceof TransferException expected) {
            throw new TransferException(String.valueOf(expected.getMessage()), expected);
        }
        if (problem != null) {
            throw new IllegalStateException(problem);
        }
    }

    @Override
    public void close() {
        writers.shutdownNow();
        readers.shutdownNow();
        clients.forEach(PatientClient::close);
    }
}
