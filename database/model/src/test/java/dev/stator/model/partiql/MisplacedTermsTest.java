package dev.stator.model.partiql;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.error.ApiException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is said of functions and names where they do not belong, and which of several is named. */
class MisplacedTermsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    SELECT * FROM Tab WHERE foo(bar(1)) | Unrecognized function: bar at 1:29:3
                    SELECT * FROM Tab WHERE pk = list_append(a, [1]) | The function is not allowed in a condition expression; function: list_append
                    SELECT * FROM Tab WHERE COUNT(*) > 1 | Unsupported token in expression: count at 1:25:5
                    SELECT * FROM Tab WHERE pk = [foo(1)] | Unsupported data type: Call under key root[0] at 1:31:3
                    UPDATE Tab SET a = size(b), c = foo(1) | The function is not allowed in an update expression; function: size
                    UPDATE Tab SET a = foo(attribute_exists(b)) | The function is not allowed in an update expression; function: attribute_exists
                    UPDATE Tab SET a = count(*) | Unsupported token in expression: count at 1:20:5
                    UPDATE Tab SET a = set_add(foo(1)) | SET_ADD must have exactly two arguments at 1:20:7
                    UPDATE Tab SET a = set_add(b, foo(1)) | Unrecognized function: foo at 1:31:3
                    UPDATE Tab SET a = set_add(a, <<>>) + 1 | Empty bags are not supported
                    INSERT INTO Tab VALUE {'pk': pk} | Unsupported data type: pk under key root at 1:30:2
                    INSERT INTO Tab VALUE {'pk': 'a', 'x': LOWER(1)} | Unsupported data type: lower under key root at 1:40:5
                    INSERT INTO Tab VALUE {'pk': 'a', 'x': {'y': foo(1)}} | Unsupported data type: Call under key root.y at 1:46:3
                    SELECT * FROM t WHERE pk = | Statement wasn't well formed, can't be processed: Missing right-hand side expression of infix operator
                    SELECT * FROM a.b.c WHERE pk | A path may contain at most 2 components in the FROM clause
                    SELECT FROM Tab | Statement wasn't well formed, can't be processed: Expected identifier or an expression but found unexpected keyword 'from' in a select list.
                    """)
    void areNamed(String statement, String message) {
        assertThatThrownBy(() -> BoundStatement.bind(Statement.parse(statement), List.of()))
                .as(statement)
                .isInstanceOf(ApiException.class)
                .hasMessage(message);
    }
}
