package dev.stator.server.recover;

import static dev.stator.server.recover.WrittenDirectory.MEMBERS;
import static dev.stator.server.recover.WrittenDirectory.SILENT;
import static dev.stator.server.recover.WrittenDirectory.entry;
import static dev.stator.server.recover.WrittenDirectory.item;
import static dev.stator.server.recover.WrittenDirectory.key;
import static dev.stator.server.recover.WrittenDirectory.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.router.transactions.LedgerRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One node's logs end at different steps of a transaction over the item of each of two tables. */
class OpenTransactionsTest {
    private static final long LEDGER = 3;
    private static final TransactionId ID = new TransactionId(1, 2);
    private static final TransactionIntent INTENT = new TransactionIntent(ID, "token", 5_000_000);
    private static final PlacementKey KEY = key("x");

    @TempDir private Path root;

    /** The steps of an item are 1 before the transaction, 2 prepared, and 3 finished. */
    @ParameterizedTest
    @CsvSource({
        "COMMITTED, 2, 2, new new, ''",
        "FINISHED,  3, 2, new new, ''",
        "BEGUN,     3, 2, new new, ''",
        "CANCELED,  2, 1, old old, ''",
        "BEGUN,     2, 1, old old, 1 UNCONFIRMED",
        "COMMITTED, 2, 1, new old, 2 TORN",
        "FINISHED,  3, 1, new old, 2 TORN",
        "BEGUN,     3, 1, new old, 2 TORN",
        "none,      3, 2, new old, 2 TORN",
    })
    void aTransactionIsCompleteOrListed(
            String state, int first, int second, String values, String listed) throws Exception {
        try (WrittenDirectory node = new WrittenDirectory(root, 0)) {
            node.host(replica(1), 0, logOfItem().subList(0, first), Math.min(first, 2), 0);
            node.host(replica(2), 0, logOfItem().subList(0, second), 1, 0);
            node.host(replica(LEDGER), 0, logOfLedger(state), 0, 0);
        }
        List<String> found = new ArrayList<>();
        List<String> findings = new ArrayList<>();
        try (StoppedNodes nodes = StoppedNodes.open(List.of(root), SILENT)) {
            KnownGroups groups = new KnownGroups(nodes.all());
            List<FoundTable> tables =
                    Stream.of(1L, 2L)
                            .map(id ->
                                    new FoundTable(
                                            new TableId(id),
                                            Optional.empty(),
                                            groups.keySpansOf(id)))
                            .toList();
            OpenTransactions open = new OpenTransactions(tables, groups.keySpansOf(LEDGER), SILENT);
            for (FoundTable table : tables) {
                new TableItems(table.keySpans(), open.committed())
                        .read(
                                (_, item) ->
                                        found.add(item.equals(item("x", "new")) ? "new" : "old"),
                                SILENT);
                for (RecoveryFinding finding : open.findingsOf(table.id())) {
                    assertThat(finding.text()).startsWith("the item [{\"S\":\"x\"}] ");
                    findings.add(table.id().value() + " " + finding.kind());
                }
            }
        }
        assertThat(String.join(" ", found)).isEqualTo(values);
        assertThat(String.join(" ", findings)).isEqualTo(listed);
    }

    private static ReplicaDescriptor replica(long table) {
        return new ReplicaDescriptor(new GroupId(10 + table), table, KeyRange.ALL, MEMBERS);
    }

    private static List<LogEntry> logOfItem() {
        Command.Change change = put(KEY, item("x", "new"), INTENT.timestampMicros());
        EncodedCommand made =
                EncodedCommand.of(CommandCodec.encode(new Command.Changes(List.of(change))));
        return List.of(
                entry(1, 1, new Command.Changes(List.of(put(KEY, item("x", "old"), 1)))),
                entry(2, 1, new Command.Prepared(KEY, INTENT, Optional.of(change))),
                entry(3, 1, new Command.TransactionFinished(KEY, ID, Optional.of(made), 0)));
    }

    private static List<LogEntry> logOfLedger(String state) {
        if (state.equals("none")) {
            return List.of();
        }
        List<LedgerRecord.Participant> items =
                Stream.of(1L, 2L)
                        .map(id -> new LedgerRecord.Participant(new TableId(id), KEY))
                        .toList();
        LedgerRecord record =
                new LedgerRecord(
                        "token",
                        ID,
                        LedgerRecord.State.valueOf(state),
                        5_000,
                        Bytes.EMPTY,
                        items,
                        List.of());
        return List.of(
                entry(1, 1, new Command.Changes(List.of(put(key("token"), record.toItem(), 1)))));
    }
}
