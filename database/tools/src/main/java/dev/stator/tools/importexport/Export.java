package dev.stator.tools.importexport;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.JsonWriter;
import dev.stator.interchange.json.TypedValues;
import dev.stator.model.Item;
import dev.stator.tools.client.ClientLoop;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * An export of a whole table: a parallel Scan. It is no snapshot: what is written meanwhile may be
 * in it or not.
 */
public final class Export {
    /**
     * A page has 1 MB, which may be a hundred thousand tiny items that take a hundred times as much
     * in memory. Larger items do not notice this bound.
     */
    private static final int PAGE_ITEMS_MAX = 5_000;

    private final ExportPlan plan;
    private final OutputStream standardOutput;
    private final ImportExportProgress progress;
    private final Pacer pacer;

    public Export(ExportPlan plan, OutputStream standardOutput, ImportExportProgress progress) {
        this.plan = plan;
        this.standardOutput = standardOutput;
        this.progress = progress;
        pacer = new Pacer(plan.unitsPerSecond());
    }

    /** What an export has done, and what it has cost. */
    public record Result(long items, double readUnits, String where) {}

    /** Runs the export, or resumes an interrupted one. */
    public Result run() throws IOException, InterruptedException, ImportExportException {
        ImportPlan.Destination from = plan.source();
        try (ClientLoop loop = new ClientLoop(from.caBundle())) {
            ServerAccess server = new ServerAccess(loop, from.endpoint(), from.credentials());
            try (ExportTarget target = new ExportTarget(plan, table(server), standardOutput)) {
                try {
                    scan(server, target, target.begin(progress::note));
                    String where = target.finish();
                    return new Result(
                            target.state().items(), target.state().halfUnits() / 2.0, where);
                } finally {
                    target.kept()
                            .ifPresent(file ->
                                    progress.note(
                                            "kept %s in %s; run the same command again to continue"
                                                    .formatted(
                                                            DisplayText.counted(
                                                                    target.state().items(), "item"),
                                                            file)));
                }
            }
        }
    }

    private TableKeys table(ServerAccess server)
            throws InterruptedException, ImportExportException {
        try (RetryingClient client = server.client()) {
            return TableKeys.of(plan.table(), client);
        } catch (RefusedException e) {
            throw e.asFailure("table " + plan.table());
        }
    }

    /**
     * Scans all segments in parallel. A resumed export keeps its segments, whatever the number of
     * connections.
     */
    private void scan(ServerAccess server, ExportTarget target, ExportState begin)
            throws IOException, InterruptedException, ImportExportException {
        int segments = begin.positions().size();
        try (ExecutorService threads =
                Executors.newFixedThreadPool(
                        plan.source().connections(), Thread.ofVirtual().factory())) {
            ExecutorCompletionService<Boolean> ended = new ExecutorCompletionService<>(threads);
            for (int i = 0; i < segments; i++) {
                int segment = i;
                ended.submit(() -> {
                    scan(segment, begin, server, target);
                    return true;
                });
            }
            try {
                for (int i = 0; i < segments; i++) {
                    ended.take().get();
                }
            } catch (ExecutionException e) {
                rethrow(e.getCause());
            } finally {
                threads.shutdownNow();
            }
        }
    }

    private static void rethrow(@Nullable Throwable cause)
            throws IOException, ImportExportException {
        switch (cause) {
            case IOException e -> throw e;
            case ImportExportException e -> throw e;
            case RefusedException e -> throw e.asFailure("Scan");
            case null, default -> throw new IllegalStateException(cause);
        }
    }

    private void scan(int segment, ExportState begin, ServerAccess server, ExportTarget target)
            throws IOException, InterruptedException, ImportExportException, RefusedException {
        try (RetryingClient client = server.client()) {
            String position = begin.positions().get(segment);
            while (!position.equals(ExportState.AT_END)) {
                ScanPage page =
                        page(
                                client.call(
                                        "Scan",
                                        request(segment, begin.positions().size(), position)));
                client.succeeded();
                long units = (long) Math.ceil(page.readUnits());
                server.timeout().charged(units);
                position = page.nextPosition();
                ExportState state =
                        target.write(
                                page.items(),
                                new ExportState.SegmentAdvance(
                                        segment, position, Math.round(2 * page.readUnits())));
                progress.update(Double.NaN, state.items());
                pacer.acquire(units);
            }
        }
    }

    private byte[] request(int segment, int segments, String position) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (JsonGenerator json = JsonWriter.to(body)) {
            json.writeStartObject();
            json.writeStringProperty("TableName", plan.table());
            json.writeNumberProperty("Segment", segment);
            json.writeNumberProperty("TotalSegments", segments);
            json.writeNumberProperty("Limit", PAGE_ITEMS_MAX);
            json.writeBooleanProperty("ConsistentRead", plan.consistent());
            json.writeStringProperty("ReturnConsumedCapacity", "TOTAL");
            if (!position.equals(ExportState.AT_START)) {
                json.writeName("ExclusiveStartKey");
                json.writeRawValue(position);
            }
            json.writeEndObject();
        }
        return body.toByteArray();
    }

    /**
     * An answer to Scan.
     *
     * @param nextPosition as in {@link ExportState}
     */
    private record ScanPage(List<Item> items, String nextPosition, double readUnits) {}

    private static ScanPage page(Json answer) throws ImportExportException {
        if (!(answer.member("Items") instanceof Json.Arr(List<Json> elements))) {
            throw ImportExportException.ofAnswer(answer.serialize());
        }
        List<Item> items = new ArrayList<>(elements.size());
        try {
            for (Json element : elements) {
                items.add(element.item());
            }
        } catch (TypedValues.NotTypedException e) {
            throw ImportExportException.ofAnswer(String.valueOf(e.getMessage()));
        }
        Json lastKey = answer.member("LastEvaluatedKey");
        String units = answer.at("/ConsumedCapacity/CapacityUnits").text();
        return new ScanPage(
                items,
                lastKey.hasValues() ? lastKey.serialize() : ExportState.AT_END,
                units.isEmpty() ? 0 : Double.parseDouble(units));
    }
}
