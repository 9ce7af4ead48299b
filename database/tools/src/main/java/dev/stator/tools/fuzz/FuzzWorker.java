package dev.stator.tools.fuzz;

import dev.stator.interchange.json.Json;
import dev.stator.tools.fuzz.FuzzConnection.HangException;
import dev.stator.tools.fuzz.FuzzConnection.HttpReply;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Sends the cases of one worker, one after the other, and checks each answer. */
final class FuzzWorker implements AutoCloseable {
    private static final int CLEANUP_EVERY = 25;
    private static final long DELETION_WAIT_MILLIS = 200;

    private final FuzzPlan plan;
    private final CaseGenerator generator;
    private final FuzzTables tables;
    private final Consumer<FuzzFinding> findings;
    private final Set<String> deleted;
    private final Map<Integer, Long> byStatus = new TreeMap<>();
    private long compared;
    private @Nullable FuzzConnection connection;

    /** The expected items; null after an accepted write may have changed them. */
    private @Nullable String items;

    /**
     * @param deleted the tables of any worker that a mutated request has deleted
     */
    FuzzWorker(FuzzPlan plan, int number, Consumer<FuzzFinding> findings, Set<String> deleted) {
        this.plan = plan;
        this.findings = findings;
        this.deleted = deleted;
        FuzzTables.Names names = FuzzTables.Names.of(number);
        generator =
                new CaseGenerator(plan.seed(), names, plan.credentials(), plan.endpoint().host());
        tables = new FuzzTables(names, this::call);
    }

    Map<Integer, Long> byStatus() {
        return byStatus;
    }

    long compared() {
        return compared;
    }

    void prepare() throws IOException, InterruptedException {
        tables.prepare();
    }

    void remove() throws IOException, InterruptedException {
        tables.remove();
    }

    private HttpReply call(String operation, String body) throws IOException {
        return exchange(generator.plain(operation, body));
    }

    /** Sends a request on the open connection, or on a new one if that was closed. */
    private HttpReply exchange(byte[] request) throws IOException {
        FuzzConnection present = connection;
        if (present != null) {
            try {
                return dropIfClosing(present, present.exchange(request));
            } catch (HangException hangs) {
                drop();
                throw hangs;
            } catch (IOException closed) {
                drop();
            }
        }
        FuzzConnection fresh = new FuzzConnection(plan.endpoint());
        connection = fresh;
        return dropIfClosing(fresh, fresh.exchange(request));
    }

    private HttpReply dropIfClosing(FuzzConnection used, HttpReply reply) throws IOException {
        if (used.isClosing(reply)) {
            drop();
        }
        return reply;
    }

    private void drop() throws IOException {
        FuzzConnection present = connection;
        connection = null;
        if (present != null) {
            present.close();
        }
    }

    void run(long number) throws IOException, InterruptedException {
        if (number % CLEANUP_EVERY == 0) {
            tables.cleanUp();
        }
        FuzzCase fuzzed = generator.generate(number);
        if (fuzzed.operation().equals("CreateTable") && !tables.mayCreate()) {
            return;
        }
        if (fuzzed.writes() && items == null) {
            if (deleted.remove(tables.itemsTable())) {
                tables.prepare(); // A table that is being deleted may still be readable.
            }
            items = tables.baselineItems();
        }
        Optional<HttpReply> reply;
        try {
            reply = send(fuzzed);
        } catch (HangException hangs) {
            report(fuzzed, "no answer for " + FuzzConnection.ANSWER_MILLIS_MAX + " ms");
            items = null;
            return;
        }
        byStatus.merge(reply.map(HttpReply::status).orElse(0), 1L, Long::sum);
        reply.ifPresent(answer -> checkAnswer(fuzzed, answer));
        // To a GET, which asks for health, the answer is 200 but not JSON.
        boolean accepted =
                reply.filter(answer -> answer.status() == 200 && answer.text().startsWith("{"))
                        .isPresent();
        if (accepted && fuzzed.operation().equals("CreateTable")) {
            tables.noteCreated(reply.orElseThrow());
        }
        if (accepted) {
            FuzzTables.deletedBy(reply.orElseThrow()).ifPresent(deleted::add);
        }
        if (fuzzed.writes()) {
            if (accepted) {
                items = null;
            } else {
                checkItems(fuzzed, reply);
            }
        }
    }

    private Optional<HttpReply> send(FuzzCase fuzzed) throws IOException {
        Optional<HttpReply> reply = sendOnce(fuzzed);
        boolean failed = reply.filter(answer -> answer.status() >= 500).isPresent();
        // A server error may be due to a brief overload. A bug recurs on the retry.
        return failed && fuzzed.inflates() ? sendOnce(fuzzed) : reply;
    }

    private Optional<HttpReply> sendOnce(FuzzCase fuzzed) throws IOException {
        if (fuzzed.framed()) {
            try {
                return Optional.of(exchange(fuzzed.request()));
            } catch (HangException hangs) {
                throw hangs;
            } catch (IOException closed) {
                drop();
                return Optional.empty();
            }
        }
        try (FuzzConnection own = new FuzzConnection(plan.endpoint())) {
            return own.exchangeLast(fuzzed.request());
        }
    }

    private void checkAnswer(FuzzCase fuzzed, HttpReply reply) {
        int status = reply.status();
        if (status >= 500 && fuzzed.inflates()) {
            report(fuzzed, "answered with " + status + ": " + reply.text());
        }
        if (FuzzConnection.isHead(fuzzed.request())) {
            return;
        }
        String type = reply.headers().getOrDefault("content-type", "");
        boolean plain = !reply.headers().containsKey("content-encoding");
        // Some operations have an empty response.
        boolean isEmpty = status == 200 && reply.body().length == 0;
        if (type.contains("json") && plain && !isEmpty && !isJson(reply.text())) {
            report(fuzzed, "the answer is not JSON: " + reply.text());
        }
        if (status == 400 && type.contains("json") && !reply.text().contains("\"__type\":")) {
            report(fuzzed, "a refusal without a type: " + reply.text());
        }
        String checksum = reply.headers().get("x-amz-crc32");
        if (checksum != null && !checksum.equals(crc32(reply.body()))) {
            report(fuzzed, "the checksum is not that of the body");
        }
    }

    private void checkItems(FuzzCase fuzzed, Optional<HttpReply> reply)
            throws IOException, InterruptedException {
        compared++;
        String before = items;
        String now = tables.items();
        if (now.contains(FuzzTables.NOT_FOUND)) {
            Thread.sleep(
                    DELETION_WAIT_MILLIS); // The worker that deleted it may not have its answer
            // yet.
            if (deleted.remove(tables.itemsTable())) {
                items = tables.baselineItems();
                return;
            }
        }
        if (!now.equals(before)) {
            report(
                    fuzzed,
                    "refused (%s), and yet items are others than before:\n%s\nnow:\n%s"
                            .formatted(reply.map(HttpReply::text).orElse("hung up"), before, now));
            items = tables.baselineItems();
        }
    }

    private void report(FuzzCase fuzzed, String what) {
        findings.accept(new FuzzFinding(plan.seed(), fuzzed.number(), what, fuzzed.printable()));
    }

    private static boolean isJson(String text) {
        try {
            Json.parse(text);
            return true;
        } catch (RuntimeException malformed) {
            return false;
        }
    }

    private static String crc32(byte[] body) {
        CRC32 crc = new CRC32();
        crc.update(body);
        return Long.toString(crc.getValue());
    }

    @Override
    public void close() throws IOException {
        drop();
    }
}
