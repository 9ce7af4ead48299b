package dev.stator.router.operations;

import static dev.stator.router.operations.Requests.HASH;
import static dev.stator.router.operations.Requests.RANGE;
import static dev.stator.router.operations.Statements.batch;
import static dev.stator.router.operations.Statements.text;
import static dev.stator.router.operations.Statements.wantingItem;
import static dev.stator.router.operations.TestItems.item;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.BatchExecuteStatementResponse;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.StatementText;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.statements.BatchExecuteStatementRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BatchStatementsTest {
    private static final String NEEDS_KEY =
            "Select statements within BatchExecuteStatement must specify the primary key in the"
                    + " where clause.";

    private final FakeCluster cluster = Requests.clusterWithTables();

    private List<BatchExecuteStatementResponse.StatementResponse> run(StatementText... statements) {
        return cluster.run(batch(statements), BatchExecuteStatementResponse.class).responses();
    }

    private static BatchExecuteStatementResponse.StatementResponse done(Item item) {
        return new BatchExecuteStatementResponse.StatementResponse(
                Optional.empty(), Optional.of(HASH), Optional.of(item));
    }

    private static BatchExecuteStatementResponse.StatementResponse done() {
        return new BatchExecuteStatementResponse.StatementResponse(
                Optional.empty(), Optional.of(HASH), Optional.empty());
    }

    private static BatchExecuteStatementResponse.StatementResponse refused(
            String code, String message) {
        return new BatchExecuteStatementResponse.StatementResponse(
                Optional.of(
                        new BatchExecuteStatementResponse.Failure(code, message, Optional.empty())),
                Optional.empty(),
                Optional.empty());
    }

    private static BatchExecuteStatementResponse.StatementResponse failed(
            String code, String message) {
        return new BatchExecuteStatementResponse.StatementResponse(
                Optional.of(
                        new BatchExecuteStatementResponse.Failure(code, message, Optional.empty())),
                Optional.of(HASH),
                Optional.empty());
    }

    @Test
    void readsAreAnsweredInTheirOrder() {
        cluster.put(HASH, item("a", "k1", "x", 1));
        cluster.put(HASH, item("a", "k2", "x", 2));
        cluster.reversed = true;
        assertThat(
                        run(
                                text("SELECT * FROM " + HASH + " WHERE a = 'k1'"),
                                text("SELECT x FROM " + HASH + " WHERE a IN [?]", "k2"),
                                text("SELECT * FROM " + HASH + " WHERE a = 'none'")))
                .containsExactly(done(item("a", "k1", "x", 1)), done(item("x", 2)), done());
    }

    @Test
    void whatIsWrongWithOneIsSaidInItsPlace() {
        cluster.put(HASH, item("a", "k"));
        assertThat(
                        run(
                                text("SLECT * FROM " + HASH + " WHERE a = 'k'"),
                                text("SELECT * FROM " + HASH + " WHERE x = 'k'"),
                                text("SELECT * FROM \"missing\" WHERE a = 'k'"),
                                text("SELECT * FROM " + RANGE + " WHERE a = 'k'"),
                                text("SELECT * FROM " + RANGE + ".index3 WHERE c = 'k'"),
                                text("SELECT * FROM " + HASH + " WHERE a = 'k' AND x = 1"),
                                text("SELECT * FROM " + HASH + " WHERE a = 'k'")))
                .containsExactly(
                        refused(
                                "ValidationError",
                                "Statement wasn't well formed, can't be processed: Expected data"
                                        + " manipulation"),
                        refused("ValidationError", NEEDS_KEY),
                        refused("ResourceNotFound", "Requested resource not found"),
                        refused("ValidationError", NEEDS_KEY),
                        refused("ValidationError", NEEDS_KEY),
                        refused("ValidationError", NEEDS_KEY),
                        done(item("a", "k")));
    }

    @Test
    void writesFailAlone() {
        cluster.put(HASH, item("a", "k1", "x", 1));
        cluster.put(HASH, item("a", "k2", "x", 2));
        assertThat(
                        run(
                                text("INSERT INTO " + HASH + " VALUE {'a': 'k1'}"),
                                text("UPDATE " + HASH + " SET y = 1 WHERE a = 'k2' AND x = 3"),
                                text("INSERT INTO " + HASH + " VALUE {'a': 'k3'}"),
                                text("DELETE FROM " + HASH + " WHERE a = 'k4'"),
                                text("DELETE FROM " + HASH + " WHERE x = 1")))
                .containsExactly(
                        failed("DuplicateItem", "Duplicate primary key exists in table"),
                        failed("ConditionalCheckFailed", "The conditional request failed"),
                        done(),
                        done(),
                        refused(
                                "ValidationError",
                                "Where clause does not contain a mandatory equality on all key"
                                        + " attributes"));
        assertThat(cluster.item(HASH, item("a", "k3"))).isPresent();
        assertThat(cluster.item(HASH, item("a", "k2"))).contains(item("a", "k2", "x", 2));
    }

    @Test
    void writesReturnWhatTheyAreAskedFor() {
        cluster.put(HASH, item("a", "k1", "x", 1));
        cluster.put(HASH, item("a", "k2", "x", 2));
        assertThat(
                        run(
                                text("DELETE FROM " + HASH + " WHERE a = 'k1' RETURNING ALL OLD *"),
                                text(
                                        "UPDATE "
                                                + HASH
                                                + " REMOVE x WHERE a = 'k2' RETURNING MODIFIED NEW"
                                                + " *")))
                .containsExactly(done(item("a", "k1", "x", 1)), done());
    }

    @Test
    void aFailedConditionReturnsTheItemInItsError() {
        cluster.put(HASH, item("a", "k", "x", 1));
        assertThat(run(wantingItem("UPDATE " + HASH + " SET y = 1 WHERE a = 'k' AND x = 2")))
                .containsExactly(
                        new BatchExecuteStatementResponse.StatementResponse(
                                Optional.of(
                                        new BatchExecuteStatementResponse.Failure(
                                                "ConditionalCheckFailed",
                                                "The conditional request failed",
                                                Optional.of(item("a", "k", "x", 1)))),
                                Optional.of(HASH),
                                Optional.empty()));
    }

    @Test
    void badParametersConcernTheirStatement() {
        StatementText bad =
                new StatementText(
                        "SELECT * FROM " + HASH + " WHERE",
                        List.of(),
                        false,
                        ReturnValuesOnConditionCheckFailure.NONE,
                        Optional.of(new ApiError.Validation("bad parameter")));
        assertThat(run(bad, text("SELECT * FROM " + HASH + " WHERE a = 'k'")))
                .containsExactly(refused("ValidationError", "bad parameter"), done());
    }

    @Test
    void readsAndWritesDoNotMix() {
        assertThat(
                        cluster.refuse(
                                batch(
                                        text("SELECT * FROM " + HASH + " WHERE a = 'k'"),
                                        text("DELETE FROM " + HASH + " WHERE a = 'l'"))))
                .isEqualTo(
                        new ApiError.Validation(
                                "Read and write requests together in the same batch is not"
                                        + " supported."));
    }

    @Test
    void anItemComesOnce() {
        cluster.put(HASH, item("a", "k"));
        assertThat(
                        cluster.refuse(
                                batch(
                                        text("DELETE FROM " + HASH + " WHERE a = 'k'"),
                                        text("UPDATE " + HASH + " SET x = 1 WHERE a = 'k'"))))
                .isEqualTo(
                        new ApiError.Validation("Provided list of item keys contains duplicates"));
        assertThat(cluster.item(HASH, item("a", "k"))).isPresent();
    }

    @Test
    void capacityIsSummedForEachTable() {
        BatchExecuteStatementResponse response =
                cluster.run(
                        batch(
                                text(true, "SELECT * FROM " + HASH + " WHERE a = 'k'"),
                                text("SELECT * FROM " + HASH + " WHERE x = 'k'"),
                                text("SELECT * FROM " + HASH + " WHERE a = 'l'")),
                        BatchExecuteStatementResponse.class);
        assertThat(response.consumedCapacity())
                .extracting(consumed -> consumed.total().capacityUnits())
                .containsExactly(1.5);
    }

    @Test
    void aWriteThatFailsOnItsItemCountsInTheTotalOfATableWithASuccess() {
        cluster.put(HASH, item("a", "big", "x", "x".repeat(3_000)));
        List<StatementText> writes =
                List.of(
                        text("UPDATE " + RANGE + " SET x = 1 WHERE a = 'k' AND b = 'k'"),
                        text("INSERT INTO " + HASH + " VALUE {'a': 'big'}"),
                        text("INSERT INTO " + HASH + " VALUE {'a': 'k1'}"),
                        text("INSERT INTO " + HASH + " VALUE {'a': 'k2'}"),
                        text("UPDATE " + HASH + " SET a = 'z' WHERE a = 'k3'"));

        BatchExecuteStatementResponse response =
                cluster.run(
                        new BatchExecuteStatementRequest(writes, ReturnConsumedCapacity.INDEXES),
                        BatchExecuteStatementResponse.class);

        assertThat(response.consumedCapacity())
                .singleElement()
                .satisfies(consumed -> {
                    assertThat(consumed.tableName()).isEqualTo(HASH);
                    assertThat(consumed.total().capacityUnits()).isEqualTo(5.0);
                    assertThat(consumed.table().orElseThrow().capacityUnits()).isEqualTo(2.0);
                });
    }

    @Test
    void aStatementThatFitsNoTableIsNeitherAReadNorAWrite() {
        StatementText delete = text("DELETE FROM " + HASH + " WHERE a = 'k'");
        StatementText select = text("SELECT * FROM " + HASH + " WHERE a = 'k'");
        assertThat(
                        run(
                                text("SELECT * FROM \"missing\" WHERE a = 'k'"),
                                text("SELECT * FROM " + HASH + ".nope WHERE a = 'k'"),
                                text("SELECT * FROM " + HASH + " WHERE a = 1"),
                                delete))
                .endsWith(done());
        assertThat(run(text("INSERT INTO " + RANGE + " VALUE {'a': 'k'}"), select))
                .containsExactly(
                        refused(
                                "ValidationError",
                                "Key attribute should be present in the item: Key b"),
                        done());
        assertThat(
                        cluster.refuse(
                                        batch(
                                                text("SELECT * FROM " + RANGE + " WHERE a = 'k'"),
                                                delete))
                                .message())
                .startsWith("Read and write requests together");
    }

    @Test
    void whatCanNotBeReachedFailsAlone() {
        cluster.unreachable.add(cluster.descriptor(HASH).key().placementKey(item("a", "far")));
        List<BatchExecuteStatementResponse.StatementResponse> responses =
                run(
                        text("SELECT * FROM " + HASH + " WHERE a = 'far'"),
                        text("SELECT * FROM " + HASH + " WHERE a = 'near'"));
        assertThat(responses.getFirst().error().orElseThrow().code())
                .isEqualTo("InternalServerError");
        assertThat(responses.getLast()).isEqualTo(done());
    }
}
