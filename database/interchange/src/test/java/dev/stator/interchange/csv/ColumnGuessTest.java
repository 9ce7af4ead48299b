package dev.stator.interchange.csv;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ColumnGuessTest {
    private static ColumnGuess guess(char separator, String... cells) {
        ColumnGuess guess = new ColumnGuess("c", separator);
        for (String cell : cells) {
            guess.add(cell, 2);
        }
        return guess;
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "42", "3.14", "-0.75", "123456789012345", "0.5"})
    void numbersThatComeBackAsTheyAreAreNumbers(String cell) {
        assertThat(guess(',', "1", cell).type()).isEqualTo(CellType.N);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "007",
                "1.10",
                "1.",
                ".5",
                "+1",
                "1E5",
                "-0",
                "1234567890123456",
                "123456789012345678901234567890123456789",
                "2024-01-31",
                "31.01.2024",
                "1,234",
                "１",
                "NaN",
                "12 "
            })
    void oneCellThatWouldNotComeBackMakesTheColumnText(String cell) {
        assertThat(guess(',', "1", cell, "2").type()).isEqualTo(CellType.S);
    }

    @Test
    void whatKeptAColumnFromBeingNumbersIsReported() {
        assertThat(guess(',', "1", "007", "2").warning())
                .get()
                .asString()
                .contains("\"007\" in line 2", "imports it as numbers");
        assertThat(guess(',', "1", "n/a", "2").warning())
                .get()
                .asString()
                .contains("\"n/a\" in line 2 is no number", "refuses such rows only");
        assertThat(guess(',', "Ann", "Bob").warning()).isEmpty();
    }

    @Test
    void aCommaIsADecimalMarkWhereItSeparatesNoCells() {
        assertThat(guess(';', "3,14", "2").type()).isEqualTo(CellType.N);
        assertThat(guess(';', "3,14", "2").hasDecimalComma()).isTrue();
        assertThat(guess(',', "3,14", "2").type()).isEqualTo(CellType.S);
    }

    @Test
    void aMarkThatMayStandBetweenThousandsIsNotGuessed() {
        for (String cell : new String[] {"1,234", "1.234"}) {
            assertThat(guess(';', cell).type()).isEqualTo(CellType.S);
            assertThat(guess(';', cell).warning()).get().asString().contains("thousands");
        }
        assertThat(guess(';', "1,234", "0,5").type()).isEqualTo(CellType.N);
        assertThat(guess(',', "1.234").type()).isEqualTo(CellType.N);
    }

    @Test
    void booleansAreWrittenInOneWay() {
        assertThat(guess(',', "true", "false").type()).isEqualTo(CellType.BOOL);
        assertThat(guess(',', "TRUE", "FALSE").type()).isEqualTo(CellType.BOOL);
        assertThat(guess(',', "TRUE", "false").type()).isEqualTo(CellType.S);
        assertThat(guess(',', "yes", "no").type()).isEqualTo(CellType.S);
    }
}
