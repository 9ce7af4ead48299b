package dev.stator.server.security.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.interchange.json.Json;
import dev.stator.model.table.IndexKeySchema;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.server.endpoint.json.ApiJson;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the texts, ' stands for " and ` for ', and all that a record must not have is HIDDEN. */
class DataMembersTest {
    private static final ApiJson JSON = new ApiJson();
    private static final TableDescriptor TABLE =
            new TableDescriptor(
                    new TableIdentity("123456789012", "songs", new TableId(1), 0),
                    TableStatus.ACTIVE,
                    TableSchema.of(
                                    new KeySchema(
                                            new KeyAttribute("k", ScalarType.S),
                                            new KeyAttribute("s", ScalarType.N)))
                            .withGlobalIndexes(List.of(index("byColor", "color"))),
                    TableSettings.of(TableSettings.Billing.onDemand(0)),
                    List.of());

    private static SecondaryIndex.Global index(String name, String... key) {
        return new SecondaryIndex.Global(
                name,
                new IndexKeySchema(
                        Arrays.stream(key).map(it -> new KeyAttribute(it, ScalarType.S)).toList(),
                        List.of()),
                new IndexProjection(ProjectionType.ALL, List.of()),
                SecondaryIndex.State.ACTIVE,
                Throughput.onDemand());
    }

    private static Json membersOf(Operation operation, String text) {
        byte[] body = text.replace('\'', '"').replace('`', '\'').getBytes(UTF_8);
        Json members =
                new DataMembers("songs"::equals, Map.of("songs", TABLE))
                        .of(JSON.read(operation, body, 0, body.length))
                        .json();
        assertThat(members.serialize()).doesNotContain("HIDDEN");
        return members;
    }

    /** Returns the key, and then each further condition. */
    private static String keysIn(Json entry) {
        StringBuilder text = new StringBuilder(entry.member("key").serialize());
        for (Json each : entry.member("keyConditions").list()) {
            text.append(
                    " %s %s %s"
                            .formatted(
                                    each.member("attributeName").text(),
                                    each.member("comparisonOperator").text(),
                                    each.member("values").serialize()));
        }
        return text.toString().replace("\"", "").strip();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SELECT * FROM songs WHERE s = 2 AND k = ? AND a = `HIDDEN`        | {k:p,s:2}
                    SELECT * FROM songs WHERE ? = k AND 3 < s                         | {k:p} s GT [3]
                    SELECT * FROM songs WHERE k IN [?, `q`] AND s BETWEEN 1 AND 2     | k IN [p,q] s BETWEEN [1,2]
                    SELECT * FROM songs WHERE k = ? OR color = `HIDDEN`               | k EQ [p]
                    SELECT * FROM songs WHERE NOT k = ? AND a.k = `HIDDEN`            | k NOT_EQ [p]
                    SELECT * FROM songs WHERE begins_with(k, ?) AND k.a = `HIDDEN`    | k BEGINS_WITH [p]
                    SELECT * FROM songs.byColor WHERE color = ? AND k = `q`           | {color:p,k:q}
                    INSERT INTO songs VALUE {`k`: ?, `s`: 1, `color`: `HIDDEN`}       | {k:p,s:1}
                    UPDATE songs SET a = `HIDDEN` WHERE k = ? AND s = 1               | {k:p,s:1}
                    DELETE FROM songs WHERE k = ? AND s = 1 AND a <> `HIDDEN`         | {k:p,s:1}
                    EXISTS(SELECT * FROM songs WHERE k = ? AND s = 1 AND a = `HIDDEN`) | {k:p,s:1}
                    SELECT * FROM songs WHERE k = [`HIDDEN`] AND a = ?                | ''
                    SELECT * FROM songs WHERE k = ? AND s = ?                         | ''
                    """)
    void aStatementShowsOnlyTheValuesOfKeys(String statement, String keys) {
        String one = "{'Statement':'%s','Parameters':[{'S':'p'}]}".formatted(statement);
        Json alone = membersOf(Operation.EXECUTE_STATEMENT, one);

        assertThat(keysIn(alone)).isEqualTo(keys);
        assertThat(alone.member("statement").text()).contains("songs");
        assertThat(
                        membersOf(Operation.BATCH_EXECUTE_STATEMENT, "{'Statements':[" + one + "]}")
                                .at("/requestItems/0"))
                .isEqualTo(alone);
        assertThat(
                        membersOf(
                                        Operation.EXECUTE_TRANSACTION,
                                        "{'TransactStatements':[" + one + "]}")
                                .at("/requestItems/0"))
                .isEqualTo(alone);
    }

    private static String keysOfQuery(String members) {
        return keysIn(membersOf(Operation.QUERY, "{'TableName':'songs'," + members + "}"));
    }

    @Test
    void aQueryShowsOnlyTheValuesOfKeys() {
        String values =
                "'ExpressionAttributeValues':{':a':{'S':'p'},':b':{'N':'1'},':c':{'S':'HIDDEN'}},";
        assertThat(
                        keysOfQuery(
                                values
                                        + "'KeyConditionExpression':'#k = :a AND s >= :b','ExpressionAttributeNames':{'#k':'k'}"))
                .isEqualTo("{k:p} s GE [1]");
        assertThat(
                        keysOfQuery(
                                values
                                        + "'IndexName':'byColor','KeyConditionExpression':'color = :a'"))
                .isEqualTo("{color:p}");
        assertThat(keysOfQuery(values + "'KeyConditionExpression':'color = :c'")).isEmpty();
        assertThat(keysOfQuery(values + "'KeyConditionExpression':'k = :c AND'")).isEmpty();
        assertThat(
                        keysOfQuery(
                                "'KeyConditions':{'k':{'ComparisonOperator':'EQ','AttributeValueList':[{'S':'p'}]}}"))
                .isEqualTo("{k:p}");
    }

    @Test
    void aLongListOfKeysIsCutAndSaysSo() {
        String part = "k IN [" + "`a`,".repeat(89) + "`a`]";
        Json members =
                membersOf(
                        Operation.EXECUTE_STATEMENT,
                        "{'Statement':'SELECT * FROM songs WHERE %s OR %<s OR %<s'}"
                                .formatted(part));

        assertThat(members.member("keyConditions").list())
                .map(each -> each.member("values").list().size())
                .containsExactly(90, 90, 20);
        assertThat(members.member("keyConditionsCut").text()).isEqualTo("true");
    }
}
