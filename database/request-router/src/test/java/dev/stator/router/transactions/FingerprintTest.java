package dev.stator.router.transactions;

import static dev.stator.router.transactions.TransactedItems.EXISTS;
import static dev.stator.router.transactions.TransactedItems.MISSING;
import static dev.stator.router.transactions.TransactedItems.item;
import static dev.stator.router.transactions.TransactedItems.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.router.transactions.WriteTransaction.Token;
import dev.stator.router.transactions.WriteTransaction.Write;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FingerprintTest {
    private static final TableDescriptor TABLE = SampleTables.active("one", 1, 1);
    private static final Optional<Change> PUT = Optional.of(new Change.Put(item("a", 1)));
    private static final Write WRITE =
            new Write(TABLE, key("a"), PUT, Optional.of(EXISTS), false, false);

    private static Bytes of(Write... writes) {
        return Fingerprint.of(new WriteTransaction(List.of(writes), Optional.empty()));
    }

    @Test
    void whateverIsToBeDoneOtherwiseMakesAnotherRequest() {
        Write other = new Write(TABLE, key("b"), PUT, Optional.of(EXISTS), false, false);
        assertThat(
                        Stream.of(
                                of(WRITE),
                                of(other),
                                of(WRITE, other),
                                of(other, WRITE),
                                of(
                                        new Write(
                                                SampleTables.active("two", 2, 1),
                                                key("a"),
                                                PUT,
                                                Optional.of(EXISTS),
                                                false,
                                                false)),
                                of(
                                        new Write(
                                                TABLE,
                                                key("a"),
                                                Optional.of(new Change.Put(item("a", 2))),
                                                Optional.of(EXISTS),
                                                false,
                                                false)),
                                of(
                                        new Write(
                                                TABLE,
                                                key("a"),
                                                PUT,
                                                Optional.of(MISSING),
                                                false,
                                                false)),
                                of(
                                        new Write(
                                                TABLE,
                                                key("a"),
                                                PUT,
                                                Optional.of(EXISTS),
                                                false,
                                                true))))
                .doesNotHaveDuplicates();
    }

    /** The service lets what is only asked about the answer differ. */
    @Test
    void theRequestedReturnValuesMayDiffer() {
        Write returningItem = new Write(TABLE, key("a"), PUT, Optional.of(EXISTS), true, false);
        assertThat(of(returningItem)).isEqualTo(of(WRITE));
        assertThat(
                        Fingerprint.of(
                                new WriteTransaction(
                                        List.of(WRITE), Optional.of(new Token("1", "t")))))
                .isEqualTo(of(WRITE));
    }
}
