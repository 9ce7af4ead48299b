package dev.stator.model.partiql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.ScalarType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which parts of a table with the key (pk: S, sk: S) statements read. */
class ReadPlanTest {
    private static final KeyAttributes KEY =
            new KeyAttributes(
                    List.of(new KeyAttribute("pk", ScalarType.S)),
                    List.of(new KeyAttribute("sk", ScalarType.S)));

    private static ReadPlan plan(String clauses) {
        BoundStatement.Select select =
                (BoundStatement.Select)
                        BoundStatement.bind(
                                Statement.parse("SELECT * FROM \"Tab\" " + clauses), List.of());
        return ReadPlan.of(select.where(), KEY, select.orderBy());
    }

    private static List<KeyRange> ranges(String clauses) {
        return plan(clauses).reads().stream().map(ReadPlan.Read::range).toList();
    }

    private static AttributeValue s(String text) {
        return new AttributeValue.S(text);
    }

    private static ItemCollection of(String partition) {
        return ItemCollection.of(s(partition));
    }

    private static String values(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "'v" + i + "'")
                .collect(Collectors.joining(", ", "[", "]"));
    }

    private static void assertRefused(String clauses, String message) {
        assertThatThrownBy(() -> plan(clauses))
                .as(clauses)
                .isInstanceOf(ApiException.class)
                .hasMessage(message);
    }

    private static void assertUnreadable(String where, String message) {
        assertThat(plan("WHERE " + where).reads())
                .as(where)
                .extracting(ReadPlan.Read::refusal)
                .containsExactly(Optional.of(new ApiError.Validation(message)));
    }

    @Test
    void aPartitionKeyIsEnough() {
        assertThat(ranges("WHERE pk = 'a'")).containsExactly(of("a").all());
        assertThat(ranges("WHERE 'a' = pk AND x = 1 AND (y = 2 OR z = 3)"))
                .containsExactly(of("a").all());
        assertThat(ranges("WHERE pk IN ['b', 'a']")).containsExactly(of("a").all(), of("b").all());
        assertThat(ranges("WHERE pk = 'b' OR pk = 'a'"))
                .containsExactly(of("a").all(), of("b").all());
    }

    @Test
    void sortKeysNarrow() {
        AttributeValue five = s("5");
        assertThat(ranges("WHERE pk = 'a' AND sk = '5'")).containsExactly(of("a").equalTo(five));
        assertThat(ranges("WHERE pk = 'a' AND sk > '5'"))
                .containsExactly(of("a").greaterThan(five));
        assertThat(ranges("WHERE pk = 'a' AND '5' > sk")).containsExactly(of("a").lessThan(five));
        assertThat(ranges("WHERE pk = 'a' AND begins_with(sk, '5')"))
                .containsExactly(of("a").beginsWith(five));
        assertThat(ranges("WHERE pk = 'a' AND sk BETWEEN '5' AND '6'"))
                .containsExactly(of("a").between(five, s("6")));
        assertThat(ranges("WHERE pk = 'a' AND sk >= '5' AND sk <= '6'"))
                .containsExactly(of("a").between(five, s("6")));
        assertThat(ranges("WHERE pk = 'a' AND sk IN ['6', '5']"))
                .containsExactly(of("a").equalTo(five), of("a").equalTo(s("6")));
    }

    /** The service reads everything for these, and finds the same. */
    @Test
    void whatIsNotReadByKeyIsLookedForWhereItCanBe() {
        assertThat(ranges("WHERE pk = 'a' AND sk >= '5' AND sk <= '6'"))
                .containsExactly(of("a").between(s("5"), s("6")));
        assertThat(ranges("WHERE pk = 'a' AND sk >= '5' AND sk <= 6"))
                .containsExactly(of("a").greaterOrEqual(s("5")));
        assertThat(ranges("WHERE pk = 'a' AND sk = '5' AND sk = '6'"))
                .containsExactly(of("a").equalTo(s("5")));
        assertThat(ranges("WHERE pk = 'a' AND (sk = '1' OR x = 1) AND (sk = '2' OR x = 2)"))
                .containsExactly(of("a").all());
        assertThat(ranges("WHERE pk = 'a' AND sk >= '5' AND sk <= '6' ORDER BY sk DESC"))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "WHERE sk = '5'",
                "WHERE pk > 'a'",
                "WHERE pk = 'a' OR x = 1",
                "WHERE NOT pk = 'a'",
                "WHERE pk <> 'a'",
                "WHERE pk = other",
                "WHERE begins_with(pk, 'a')",
                "WHERE pk > 1",
                "WHERE pk = 'a' AND pk = 'b'",
                "WHERE pk = true AND sk >= 'a' AND sk <= 'b'",
                "WHERE x = 1 OR pk = 1",
                "WHERE sk = 1",
                "WHERE pk = 1 AND (sk >= 'a' AND sk <= 'b' OR sk >= 'c' AND sk <= 'd')",
            })
    void elseEverythingIsRead(String clauses) {
        assertThat(ranges(clauses)).containsExactly(KeyRange.ALL);
    }

    @Test
    void alternativesThatMultiplyAreNotAllLookedAt() {
        String pairs =
                IntStream.range(0, 60)
                        .mapToObj(i -> " AND (sk = 's" + i + "' OR x = " + i + ")")
                        .collect(Collectors.joining());
        assertThat(ranges("WHERE pk = 'a'" + pairs)).containsExactly(of("a").all());
        String same = " AND (pk = 'a' OR pk = 'a')".repeat(60);
        assertRefused(
                "WHERE pk = 'a'" + same,
                "Overlapping conditions with range keys are not supported in where clause");
    }

    /** What is negated is no range; the filter does it, and nothing is read twice. */
    @Test
    void overlappingNegationsAreReadOnce() {
        assertThat(ranges("WHERE pk = 'a' AND NOT sk = '1' OR pk = 'a' AND sk = '2'"))
                .containsExactly(of("a").all());
        assertThat(ranges("WHERE pk = 'a' AND sk > '3' AND sk <> '7' OR pk = 'a' AND sk < '5'"))
                .containsExactly(of("a").all());
        assertThat(ranges("WHERE pk = 'a' OR pk = 'a' AND NOT sk = '1'"))
                .containsExactly(of("a").all());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pk IN ['a', 'a']",
                "pk = 'a' OR pk = 'a'",
                "pk = 'a' AND (sk > '0' OR sk < '5')",
                "pk = 'a' AND (sk = '1' OR flag = 'two')",
                "(pk = 'a' AND flag = 'one') OR (pk = 'a' AND flag = 'two')",
                "pk = 'a' AND x <> '1' OR pk = 'a' AND sk = '2'",
            })
    void overlappingPartsAreRefused(String where) {
        assertRefused(
                "WHERE " + where,
                "Overlapping conditions with range keys are not supported in where clause");
    }

    @Test
    void neighboursDoNotOverlap() {
        assertThat(ranges("WHERE pk = 'a' AND (sk < '1' OR sk > '1' OR sk = '1')")).hasSize(3);
    }

    @Test
    void readsAreBounded() {
        String tooMany = "Too many decomposed read operations for a given query.";
        assertThat(ranges("WHERE pk IN " + values(50))).hasSize(50);
        assertRefused("WHERE pk IN " + values(51), tooMany);
        assertRefused("WHERE pk = 'a' AND sk IN " + values(51), tooMany);
        assertRefused("WHERE pk IN " + values(26) + " AND sk IN ['1', '2']", tooMany);
        assertThat(ranges("WHERE pk IN " + values(51) + " OR x = 1")).containsExactly(KeyRange.ALL);
        assertThat(ranges("WHERE pk IN " + values(51) + " AND sk = 's' AND pk = 'v0'"))
                .containsExactly(KeyRange.ALL);
        assertThat(ranges("WHERE pk = 'a' AND x IN " + values(100))).hasSize(1);
        assertRefused(
                "WHERE pk = 'a' AND x IN " + values(101),
                "The IN operator is provided with too many operands; number of operands: 101");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "pk = 1 OR pk = 'a' | pk",
                "pk = 'a' AND sk IN ['1', 2] | sk",
                "pk = 1 AND sk = 1 | sk",
                "pk = 2 AND (sk = '1' OR sk = '2') | pk",
                "1 = pk OR x = 1 | pk",
                "pk = 1 AND pk = 1.0 | pk",
            })
    void keysHaveTheirTypes(String where, String attribute) {
        assertRefused(
                "WHERE " + where,
                "Key attribute's data type should match its data type in table's schema: Key "
                        + attribute);
    }

    @Test
    void aValueThatNoKeyCanHaveIsRefusedWithTheKeyTypes() {
        String types = "Key value must be of type S, N, or B. Key name: ";
        assertRefused("WHERE pk = true", types + "pk, Key type: BOOL");
        assertRefused("WHERE pk = 'a' AND sk = {'a': 1}", types + "sk, Key type: M");
    }

    /** Tests which of several refusals is reported. */
    @Test
    void readsAreCountedLast() {
        String type =
                "Key attribute's data type should match its data type in table's schema: Key pk";
        assertRefused("WHERE pk IN " + values(51).replace("]", ", 1]"), type);
        assertRefused(
                "WHERE pk IN " + values(51) + " ORDER BY sk DESC",
                "Must have hash key in ORDER BY clause when more than one hash key condition"
                        + " specified in WHERE clause.");
        String overlap = "Overlapping conditions with range keys are not supported in where clause";
        assertRefused("WHERE pk IN [" + "'v', ".repeat(99) + "'v']", overlap);
        assertRefused("WHERE pk IN " + values(26) + " AND (sk = 's' OR sk > 'a')", overlap);
        String tooMany = "Too many decomposed read operations for a given query.";
        assertRefused("WHERE pk IN " + values(51) + " AND sk = a", tooMany);
        assertRefused("WHERE pk IN " + values(51) + " ORDER BY pk", tooMany);
    }

    @Test
    void filtersDoNotLookAtKeys() {
        String message =
                "Filter Expression can only contain non-primary key attributes: Primary key"
                        + " attribute: ";
        assertUnreadable("pk = 'a' AND sk = a", message + "sk");
        assertUnreadable("pk = 'a' AND pk = b", message + "pk");
        assertUnreadable("pk = 'a' AND NOT (pk = b AND sk = '1')", message + "sk");
        assertUnreadable("pk = 'a' AND (NOT sk = 's0' OR x = 0)", message + "sk");
        assertThat(ranges("WHERE pk = 'a' AND sk IN [a]")).containsExactly(of("a").all());
    }

    @Test
    void emptyKeysAreNoKeys() {
        String message =
                "One or more parameter values are not valid. The AttributeValue for a key attribute"
                        + " cannot contain an empty string value. Key: pk";
        assertUnreadable("pk = ''", message);
        assertThatThrownBy(() -> plan("WHERE pk = '' AND sk = 'x'").onlyKey()).hasMessage(message);
    }

    /** What can be read is answered first. */
    @Test
    void refusedPartsComeLast() {
        List<ReadPlan.Read> reads = plan("WHERE (pk = 'a' AND sk = x) OR pk = 'b'").reads();
        assertThat(reads).hasSize(2);
        assertThat(reads.getFirst().range()).isEqualTo(of("b").all());
        assertThat(reads.getLast().refusal()).isPresent();
    }

    @Test
    void aKeyAloneIsRecognized() {
        assertThat(plan("WHERE pk = 'a' AND sk = '1'").onlyKey()).isPresent();
        assertThat(plan("WHERE (sk = '1') AND pk = 'a' AND pk = 'a'").onlyKey()).isPresent();
        assertThat(plan("WHERE pk IN ['a'] AND sk IN ['1']").onlyKey()).isPresent();
        assertThat(plan("WHERE pk = 'a' AND sk = '1' AND x = 1").onlyKey()).isEmpty();
        assertThat(plan("WHERE pk = 'a' AND sk = '1' AND 'x' = 'y'").onlyKey()).isEmpty();
        assertThat(plan("WHERE pk = 'a' AND sk = '1' AND sk <> '2'").onlyKey()).isEmpty();
        assertThat(plan("WHERE pk = 'a' AND sk = '1' AND pk = 'b'").onlyKey()).isEmpty();
        assertThat(plan("WHERE pk = 'a'").onlyKey()).isEmpty();
        assertThat(plan("WHERE pk = 'a' AND sk IN ['1', '2']").onlyKey()).isEmpty();
    }

    @Test
    void ordersAreThoseOfKeys() {
        String both = "WHERE pk IN ['o', 'p'] ";
        KeyRange o = of("o").all();
        KeyRange p = of("p").all();
        assertThat(ranges(both + "ORDER BY pk DESC, sk ASC")).containsExactly(p, o);
        assertThat(plan(both + "ORDER BY pk DESC, sk ASC").isForward()).isTrue();
        assertThat(ranges(both + "ORDER BY pk")).containsExactly(o, p);
        assertThat(plan(both + "ORDER BY pk").isForward()).isFalse();
        assertThat(plan("WHERE pk = 'o' ORDER BY sk").isForward()).isTrue();
        assertThat(plan("WHERE pk = 'o' ORDER BY sk ASC NULLS LAST").isForward()).isTrue();
        assertThat(plan("WHERE pk = 'o' ORDER BY sk DESC").isForward()).isFalse();
        assertThat(ranges("WHERE pk = 'o' AND sk IN ['1', '2'] ORDER BY sk DESC"))
                .containsExactly(of("o").equalTo(s("2")), of("o").equalTo(s("1")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "ORDER BY sk | Must have WHERE clause in the statement when using ORDER BY clause.",
                "WHERE pk = 'o' ORDER BY x DESC | Attribute x in ORDER BY clause must be part of"
                        + " the primary key",
                "WHERE pk > 'a' ORDER BY sk | Must have at least one non-optional hash key"
                        + " condition in WHERE clause when using ORDER BY clause.",
                "WHERE pk IN ['o', 'p'] ORDER BY sk | Must have hash key in ORDER BY clause when"
                        + " more than one hash key condition specified in WHERE clause.",
                "ORDER BY m.x | Must have WHERE clause in the statement when using ORDER BY clause.",
                "WHERE pk = 'o' ORDER BY sk, \"m\"[0] | Argument to ORDER BY must be of type"
                        + " VariableReference. Type: PATH at 1:49:3",
                "WHERE pk = 'o' ORDER BY 'sk' | Argument to ORDER BY must be of type"
                        + " VariableReference. Type: sk at 1:45:4",
            })
    void otherOrdersAreRefused(String clauses, String message) {
        assertRefused(clauses, message);
    }

    @Test
    void filtersOfBranchesAreReported() {
        assertThat(missing("pk = 'y' AND NOT (nonproj = '1' OR proj = 'x')"))
                .containsExactly("nonproj");
        assertThat(missing("pk = 'y' AND (proj = '1' OR proj = '2')")).isEmpty();
        assertThat(missing("(pk = 'b' AND u1 = '1') OR (pk = 'q' AND u2 = '1')"))
                .containsExactly("u2");
        assertThat(missing("(pk = 'q' AND u1 = '1') OR (pk = 'b' AND u2 = '1')"))
                .containsExactly("u1");
        assertThat(missing("(pk = 'y' AND proj = '1') OR (pk = 'z' AND aa = '1')")).isEmpty();
        assertThat(missing("pk > 'a' AND zz = '1'")).isEmpty();
    }

    private static List<String> missing(String where) {
        List<String> projected = List.of("pk", "sk", "proj");
        return plan("WHERE " + where).missingFilterAttributes(projected::contains);
    }
}
