package dev.stator.server.recover;

import dev.stator.interchange.json.JsonWriter;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.LogEntry;
import dev.stator.router.transactions.LedgerRecord;
import dev.stator.router.transactions.LedgerRecord.Participant;
import dev.stator.storageengine.store.ReadOnlyStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.core.JsonGenerator;

/**
 * Resolves the transactions that were in flight, as the cluster would have, and finds torn ones.
 *
 * <p>A prepared change is applied if the ledger records that its transaction was committed, or if
 * another item of the transaction has its timestamp. Otherwise it is left out. A committed
 * transaction is torn if one of its items is older than it and not prepared: that item's log ends
 * too early. This is checked for the transactions near the ends of the logs.
 */
final class OpenTransactions {
    /** This many entries at the end of each log are searched for finished transactions. */
    private static final int RECENT_ENTRIES = 4_096;

    /** At most this many of those transactions are checked, the latest ones. */
    private static final int RECENT_MAX = 20_000;

    private static final Comparator<Participant> BY_KEY =
            Comparator.comparingLong((Participant it) -> it.table().value())
                    .thenComparing(Participant::key);

    private final Map<TableId, FoundTable> tables = new LinkedHashMap<>();
    private final Map<KeySpan, Long> maxDeleteMicros = new HashMap<>();
    private final SortedMap<TransactionId, Transaction> transactions = new TreeMap<>();
    private final LogOverlay committed = new LogOverlay(ReadOnlyStore.ALL_KEYS, Long.MAX_VALUE);
    private final Map<TableId, List<RecoveryFinding>> findings = new HashMap<>();

    /** The timestamps of the items that are not prepared; an absent item has none. */
    private final Map<Participant, Long> itemMicros = new HashMap<>();

    private static final class Transaction {
        private final TransactionIntent intent;
        private final SortedMap<Participant, Command.Prepared> prepared = new TreeMap<>(BY_KEY);
        private Optional<LedgerRecord> record = Optional.empty();

        Transaction(TransactionIntent intent) {
            this.intent = intent;
        }

        boolean is(LedgerRecord.State state) {
            return record.filter(it -> it.state() == state).isPresent();
        }

        List<Participant> unprepared() {
            return record.map(LedgerRecord::items).orElse(List.of()).stream()
                    .filter(item -> !prepared.containsKey(item))
                    .toList();
        }
    }

    /**
     * Finds and resolves the transactions.
     *
     * @param ledger the ledger's key spans; none if the directories have no ledger
     */
    OpenTransactions(List<FoundTable> all, List<KeySpan> ledger, ProgressReporter progress)
            throws IOException {
        progress.begin("looking for open transactions");
        all.forEach(table -> tables.put(table.id(), table));
        List<KeySpan> keySpans = all.stream().flatMap(table -> table.keySpans().stream()).toList();
        for (KeySpan keySpan : keySpans) {
            addPrepared(keySpan);
            progress.update(Double.NaN, transactions.size());
        }
        if (!ledger.isEmpty() && !keySpans.stream().allMatch(KeySpan::isExact)) {
            addRecent(keySpans);
        }
        if (transactions.isEmpty()) {
            return;
        }
        TableItems records = new TableItems(ledger);
        records.read((_, item) -> addRecord(item), progress);
        boolean isLedgerExact =
                !ledger.isEmpty()
                        && ledger.stream().allMatch(KeySpan::isExact)
                        && records.findings().stream().noneMatch(RecoveryFinding::isLoss);
        readTimestamps();
        transactions.values().forEach(transaction -> resolve(transaction, isLedgerExact));
    }

    /** Returns the prepared changes of committed transactions. */
    LogOverlay committed() {
        return committed;
    }

    List<RecoveryFinding> findingsOf(TableId table) {
        return findings.getOrDefault(table, List.of());
    }

    private void addPrepared(KeySpan keySpan) throws IOException {
        TableId table = new TableId(keySpan.tableId());
        PreparedWrites writes = PreparedWrites.of(keySpan);
        maxDeleteMicros.put(keySpan, writes.maxDeleteMicros());
        writes.byKey()
                .forEach(
                        (key, it) -> of(it.intent()).prepared.put(new Participant(table, key), it));
        if (!writes.isIntact()) {
            long group = keySpan.owner().orElseThrow().origin().group().value();
            torn(
                    table,
                    "what transactions had prepared in partition %d is damaged".formatted(group));
        }
    }

    private Transaction of(TransactionIntent intent) {
        return transactions.computeIfAbsent(intent.id(), _ -> new Transaction(intent));
    }

    private void addRecent(List<KeySpan> keySpans) throws IOException {
        NavigableSet<TransactionIntent> recent =
                new TreeSet<>(
                        Comparator.comparingLong(TransactionIntent::timestampMicros)
                                .thenComparing(TransactionIntent::id));
        for (KnownGroup group : keySpans.stream().flatMap(it -> it.owner().stream()).toList()) {
            long lastLsn = group.log().lastLsn();
            group.log()
                    .read(
                            lastLsn - RECENT_ENTRIES,
                            lastLsn,
                            it -> intentIn(it).ifPresent(recent::add));
            while (recent.size() > RECENT_MAX) {
                recent.pollFirst();
            }
        }
        recent.forEach(this::of);
    }

    private static Optional<TransactionIntent> intentIn(LogEntry entry) {
        try {
            return entry.kind() == LogEntry.Kind.COMMAND
                            && CommandCodec.decode(entry.payload()) instanceof Command.Prepared it
                    ? Optional.of(it.intent())
                    : Optional.empty();
        } catch (MalformedEncodingException e) {
            return Optional.empty(); // The key span reports this if its items need the entry.
        }
    }

    private void addRecord(Item item) {
        LedgerRecord record = LedgerRecord.of(item);
        Transaction transaction = transactions.get(record.attempt());
        if (transaction != null) {
            transaction.record = Optional.of(record);
        }
    }

    private void readTimestamps() throws IOException {
        SortedSet<Participant> wanted = new TreeSet<>(BY_KEY);
        transactions.values().forEach(transaction -> wanted.addAll(transaction.unprepared()));
        Map<KeySpan, KeySpanReader> reader = new HashMap<>();
        for (Participant item : wanted) {
            Optional<KeySpan> keySpan = keySpanOf(item);
            if (keySpan.isPresent()) {
                reader.keySet().retainAll(List.of(keySpan.get()));
                reader.computeIfAbsent(
                                keySpan.get(), it -> new KeySpanReader(it, new KeyCoverage()))
                        .get(StoreKey.of(item.table().value(), item.key()))
                        .ifPresent(value -> recordTimestamp(item, value));
            }
        }
    }

    private void recordTimestamp(Participant item, StoreValue value) {
        try {
            itemMicros.put(item, StoredItem.parse(value).timestampMicros());
        } catch (MalformedEncodingException e) {
            itemMicros.remove(item); // The table's reader reports the item.
        }
    }

    private Optional<KeySpan> keySpanOf(Participant item) {
        return Optional.ofNullable(tables.get(item.table())).stream()
                .flatMap(table -> table.keySpans().stream())
                .filter(keySpan -> keySpan.range().contains(item.key()))
                .findFirst();
    }

    private void resolve(Transaction transaction, boolean isLedgerExact) {
        long micros = transaction.intent.timestampMicros();
        String name = "the transaction of " + Instant.ofEpochMilli(micros / 1_000);
        if (transaction.is(LedgerRecord.State.CANCELED)) {
            return;
        }
        if (transaction.is(LedgerRecord.State.COMMITTED)
                || transaction.is(LedgerRecord.State.FINISHED)
                || transaction.unprepared().stream()
                        .anyMatch(item -> itemMicros.getOrDefault(item, 0L) == micros)) {
            transaction.prepared.forEach(
                    (item, it) -> it.change().ifPresent(change -> commit(item, change)));
            transaction.unprepared().stream()
                    .filter(item -> lacks(item, micros))
                    .forEach(item -> torn(item, "lacks " + name + ", which was committed"));
        } else if (!isLedgerExact) {
            // If the record names all items and none has the change, nothing is torn.
            RecoveryFinding.Kind kind =
                    transaction.record.isPresent()
                            ? RecoveryFinding.Kind.UNCONFIRMED
                            : RecoveryFinding.Kind.TORN;
            transaction
                    .prepared
                    .keySet()
                    .forEach(item ->
                            add(item, kind, "is without " + name + ", whose outcome is unknown"));
        }
    }

    private void commit(Participant item, Command.Change change) {
        byte[] key = StoreKey.of(item.table().value(), item.key());
        committed.add(
                switch (change) {
                    case Command.Change.Put put -> new StoreWrite.Put(key, put.item().value());
                    case Command.Change.Delete _ -> new StoreWrite.Delete(key);
                });
    }

    /**
     * Returns whether an item lacks the transaction with this timestamp. An absent item counts with
     * the timestamp of its partition's latest delete.
     */
    private boolean lacks(Participant item, long micros) {
        return keySpanOf(item)
                .filter(keySpan -> !keySpan.isExact())
                .map(keySpan ->
                        itemMicros.getOrDefault(item, maxDeleteMicros.getOrDefault(keySpan, 0L)))
                .filter(found -> found < micros)
                .isPresent();
    }

    private void torn(Participant item, String text) {
        add(item, RecoveryFinding.Kind.TORN, text);
    }

    private void torn(TableId table, String text) {
        add(table, new RecoveryFinding(RecoveryFinding.Kind.TORN, text));
    }

    private void add(Participant item, RecoveryFinding.Kind kind, String text) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        try (JsonGenerator json = JsonWriter.to(key)) {
            JsonWriter.write(new AttributeValue.L(item.key().values()), json);
        }
        String list = key.toString(StandardCharsets.UTF_8);
        String values = list.substring(list.indexOf('['), list.length() - 1);
        add(item.table(), new RecoveryFinding(kind, "the item %s %s".formatted(values, text)));
    }

    private void add(TableId table, RecoveryFinding finding) {
        findings.computeIfAbsent(table, _ -> new ArrayList<>()).add(finding);
    }
}
