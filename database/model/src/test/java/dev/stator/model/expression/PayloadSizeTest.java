package dev.stator.model.expression;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Figures of the service. */
class PayloadSizeTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "attribute_exists(pk)                          | 65",
                "attribute_not_exists(absent)                  | 73",
                "attribute_exists(ab.cd)                       | 81",
                "note = :s                                     | 62",
                "note = alt                                    | 79",
                "size(note) > :s                               | 84",
                "note BETWEEN :s AND :s                        | 76",
                "note IN (:s, :s)                              | 71",
                "begins_with(note, :s)                         | 71",
                "contains(note, :s)                            | 68",
                "attribute_exists(pk) AND attribute_exists(pk) | 145",
                "attribute_exists(pk) OR attribute_exists(pk)  | 144",
                "NOT attribute_exists(pk)                      | 86"
            })
    void ofConditions(String condition, long bytes) {
        assertThat(PayloadSize.of(ExpressionParser.parseCondition(condition, Sample.context())))
                .isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SET filler = :s            | 37",
                "SET filler = :s, note = :s | 61",
                "REMOVE note                | 16"
            })
    void ofUpdates(String update, long bytes) {
        assertThat(PayloadSize.of(ExpressionParser.parseUpdate(update, Sample.context())))
                .isEqualTo(bytes);
    }
}
