package dev.stator.router.operations;

import static dev.stator.router.operations.Requests.HASH;
import static dev.stator.router.operations.Requests.RANGE;
import static dev.stator.router.operations.Statements.batch;
import static dev.stator.router.operations.Statements.statement;
import static dev.stator.router.operations.Statements.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.BatchExecuteStatementResponse;
import dev.stator.api.shapes.ExecuteStatementResponse;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.router.operations.statements.ExecuteTransactionRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What statements answer that look into a key attribute, of a table with the key (a, b). */
class PathsIntoKeysTest {
    private static final String NO_DOCUMENT =
            "Key attributes must be scalars; list random access '[]' and map lookup '.' are not"
                    + " allowed: ";
    private static final String OF_ONE = "a = 'k' AND b = 's' AND ";

    private final FakeCluster cluster = Requests.clusterWithTables();

    private String refusal(String text) {
        return cluster.refuse(statement(text)).message();
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "b.x = 1,b",
                "a = 'k' AND b[0] = 1,b",
                "x = 1 OR (a = 'k' AND b.x = 1),b",
                "(a = 'k' AND b.x = 1) OR a = 1,b",
                "a.x = 1 AND a > 'k',a"
            })
    void aTableIsNotReadAtAll(String where, String key) {
        assertThat(refusal("SELECT * FROM " + RANGE + " WHERE " + where))
                .isEqualTo(NO_DOCUMENT + "Key " + key);
    }

    @Test
    void whatStaysWholeIsRefusedAsAFilter() {
        assertThat(refusal("SELECT * FROM " + RANGE + " WHERE a = 'k' AND NOT (b.x = 1 AND y = 1)"))
                .isEqualTo(
                        "Filter Expression can only contain non-primary key attributes: Primary key"
                                + " attribute: b");
    }

    @Test
    void anIndexIsNotReadByKey() {
        String index = "SELECT * FROM " + RANGE + ".index4 WHERE ";
        assertThat(refusal(index + "c = 'k' AND d.x = 1")).isEqualTo(NO_DOCUMENT + "Key d");
        for (String where : List.of("d.x = 1", "c.x = 1", "c > 'k' AND d.x = 1")) {
            assertThat(
                            cluster.run(statement(index + where), ExecuteStatementResponse.class)
                                    .items())
                    .as(where)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                OF_ONE + "a.x = 1,a",
                OF_ONE + "1 = b[0],b",
                OF_ONE + "a.x <> 1,a",
                OF_ONE + "a.x BETWEEN 1 AND 2,a",
                OF_ONE + "a.x IN [1],a",
                "\"" + OF_ONE + "begins_with(a.x, 'x')\",a",
                "\"" + OF_ONE + "contains(a.x, 'x')\",a",
                OF_ONE + "a.x IS NULL,a",
                OF_ONE + "b.x = 1 AND a.x = 1,b",
                OF_ONE + "a.x = 1 AND a = 'other',a",
                "a = 'k' AND a.x = 1,a",
                "a = 1 AND b = 's' AND a.x = 1,a"
            })
    void writesThatCompareSoDoNotEvenLookForTheirKey(String where, String key) {
        assertThat(refusal("UPDATE " + RANGE + " SET x = 1 WHERE " + where))
                .isEqualTo(NO_DOCUMENT + "Key " + key);
        assertThat(refusal("DELETE FROM " + RANGE + " WHERE " + where))
                .isEqualTo(NO_DOCUMENT + "Key " + key);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "NOT a.x = 1,a",
                "(x = 1 OR a.x = 1),a",
                "attribute_exists(a.x),a",
                "size(b.x) > 1,b",
                "a.x IS MISSING,a",
                "a.x IS NOT NULL,a",
                "a.x IN [x],a",
                "a.x = x,a",
                "a.x = b.x,b",
                "NOT a.x = 1 AND NOT b.x = 1,b"
            })
    void otherConditionsOfWritesAreRefusedWithTheItem(String condition, String key) {
        assertThat(refusal("DELETE FROM " + RANGE + " WHERE " + OF_ONE + condition))
                .isEqualTo(NO_DOCUMENT + "Key: " + key);
    }

    @Test
    void moreIsWrongBeforeThat() {
        String update = "UPDATE " + RANGE + " SET x = 1 WHERE ";
        assertThat(refusal(update + "a = 'k' AND NOT a.x = 1"))
                .startsWith("Where clause does not contain a mandatory equality");
        assertThat(refusal(update + "a = 1 AND b = 's' AND NOT a.x = 1"))
                .startsWith("Key attribute's data type should match");
        assertThat(refusal(update + "a = 'k' AND a = 'l' AND b = 's' AND b.x = 1"))
                .startsWith("Multiple conditions on same key a.");
        assertThat(refusal("UPDATE " + RANGE + " SET a = 'z' WHERE " + OF_ONE + "NOT a.x = 1"))
                .isEqualTo(changesKey("a"));
    }

    private static String changesKey(String attribute) {
        return "One or more parameter values were invalid: Cannot update attribute "
                + attribute
                + ". This attribute is part of the key";
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET a.x = 1 SET b.x = 1", "REMOVE b[0] SET a = 'z'"})
    void ofTwoKeysThatWouldChangeTheSortKeyIsNamed(String changes) {
        assertThat(refusal("UPDATE " + RANGE + " " + changes + " WHERE a = 'k' AND b = 's'"))
                .isEqualTo(changesKey("b"));
    }

    /** It tells the table of what is refused with the item. */
    @Test
    void aBatchTellsHowFarItCame() {
        String update = "UPDATE " + HASH + " SET x = 1 WHERE a = 'k'";
        String tooLong = "k".repeat(2_049);
        List<BatchExecuteStatementResponse.StatementResponse> responses =
                cluster.run(
                                batch(
                                        text(update + " AND a.x = 1"),
                                        text(update + " AND NOT a.x = 1"),
                                        text("UPDATE " + HASH + " SET a.x = 1 WHERE a = 'k'"),
                                        text("DELETE FROM " + HASH + " WHERE a = ?", tooLong),
                                        text("INSERT INTO " + HASH + " VALUE {'a': ?}", tooLong)),
                                BatchExecuteStatementResponse.class)
                        .responses();
        assertThat(responses)
                .containsExactly(
                        refused(NO_DOCUMENT + "Key a", Optional.empty()),
                        refused(NO_DOCUMENT + "Key: a", Optional.of(HASH)),
                        refused(changesKey("a"), Optional.of(HASH)),
                        refused(Messages.PARTITION_KEY_TOO_LONG, Optional.of(HASH)),
                        refused(Messages.PARTITION_KEY_TOO_LONG, Optional.of(HASH)));
        assertThat(
                        cluster.run(
                                        batch(
                                                text(
                                                        "SELECT * FROM " + HASH + " WHERE a = ?",
                                                        tooLong)),
                                        BatchExecuteStatementResponse.class)
                                .responses())
                .containsExactly(refused(Messages.PARTITION_KEY_TOO_LONG, Optional.of(HASH)));
    }

    private static BatchExecuteStatementResponse.StatementResponse refused(
            String message, Optional<String> table) {
        return new BatchExecuteStatementResponse.StatementResponse(
                Optional.of(
                        new BatchExecuteStatementResponse.Failure(
                                "ValidationError", message, Optional.empty())),
                table,
                Optional.empty());
    }

    @Test
    void transactionsAreCanceled() {
        String update = "UPDATE " + HASH + " SET x = 1 WHERE a = 'k' AND ";
        assertThat(reason(update + "a.x = 1")).isEqualTo(Messages.KEY_SCHEMA_MISMATCH);
        assertThat(reason(update + "NOT a.x = 1")).isEqualTo(NO_DOCUMENT + "Key: a");
        String check = "EXISTS(SELECT * FROM " + HASH + " WHERE a = 'k' AND ";
        assertThat(reason(check + "NOT a.x = 1)")).isEqualTo(NO_DOCUMENT + "Key: a");
        assertThat(cluster.refuse(transaction(check + "a.x = 1)")))
                .isEqualTo(
                        new ApiError.Validation(
                                "Validation failed in TransactStatements[0]: "
                                        + NO_DOCUMENT
                                        + "Key a"));
    }

    private String reason(String statement) {
        ApiError.TransactionCanceled canceled =
                (ApiError.TransactionCanceled) cluster.refuse(transaction(statement));
        return canceled.reasons().getFirst().message().orElseThrow();
    }

    private static ExecuteTransactionRequest transaction(String statement) {
        return new ExecuteTransactionRequest(
                List.of(text(statement)), Optional.empty(), ReturnConsumedCapacity.NONE);
    }
}
