package dev.stator.router.operations.globaltables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.admin.RegionCall.Outcome;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable.Removal;
import dev.stator.protocol.globaltables.RemoteAnswer.RemovedPage;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.protocol.items.Version;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Region a has removed b in round 10, which began at 50. The writes of b had arrived up to 60. */
class RemovedKeysTest {
    /** Takes the kind, the region and the time of a write, such as "put b 70". */
    private static @Nullable KeyVersion of(@Nullable String write) {
        if (write == null) {
            return null;
        }
        String[] words = write.split(" ", -1);
        long millis = Long.parseLong(words[2]);
        return new KeyVersion(
                PlacementKey.of(new AttributeValue.S("key")),
                new Version(millis * 1_000, words[1], words[0].equals("delete")),
                millis);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    put b 70    |             | ab | 10 | WINS
                    put b 70    | delete a 65 | ab | 10 | WINS
                    delete b 70 | put a 20    | ab | 10 | WINS
                    delete b 70 |             | ab | 10 |
                    put b 70    | put b 70    | ab | 10 |
                    put b 20    | delete a 80 | ab | 10 |
                    put a 20    | put a 80    | ab | 10 |
                                | put a 80    | ab | 10 |
                    put b 70    | delete a 80 | ab | 10 | LOSES
                    delete b 70 | put a 80    | ab | 10 | LOSES
                    put a 20    |             | ab | 1  | UNDECIDED
                    put b 20    |             | ab | 1  | UNDECIDED
                    put b 55    |             | ab | 1  | WINS
                                | put a 20    | ab | 19 | UNDECIDED
                    put b 70    |             | b  | 10 | UNDECIDED
                    put b 70    | put a 20    | b  | 10 | UNDECIDED
                    delete b 70 | put a 20    | b  | 10 | UNDECIDED
                                | put a 20    | a  | 10 | UNDECIDED
                    put b 70    |             | a  | 10 | WINS
                    """)
    void aDifferenceIsDecidedOnlyWithAllTombstones(
            String theirs, String ours, String keeping, long theirRound, Outcome expected) {
        Removal removal =
                new Removal(
                        "b", "id-b", "a", "id-a", 10, 50, 60, 100, keeping.contains("a"), false);
        RemovedPage page =
                new RemovedPage(
                        List.of(), List.of(), Optional.empty(), theirRound, keeping.contains("b"));

        assertThat(new RemovedKeys(removal, page).evaluate(of(theirs), of(ours)))
                .isEqualTo(Optional.ofNullable(expected));
    }
}
