package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A member is asked again while its disk has not synced what the first question made it write. */
class SlowDiskTest extends OneMember {
    private static final Ballot LED = new Ballot(1, B);

    static Stream<List<GroupMessage>> questions() {
        GroupMessage prepare = new GroupMessage.Prepare(LED, 0);
        GroupMessage entry = accept(LED, 0, Ballot.NONE, 0, LED);
        return Stream.of(
                List.of(prepare, prepare),
                List.of(prepare, accept(LED, 1)),
                List.of(entry, entry),
                List.of(entry, accept(LED, 1, LED, 0)),
                List.of(entry, accept(LED, 1, LED, 1), accept(LED, 1, LED, 1)));
    }

    @ParameterizedTest
    @MethodSource("questions")
    void itAnswersOnlyAfterTheSync(List<GroupMessage> questions) {
        questions.forEach(question -> member.group.onMessage(B, question, now));
        member.group.flush(now);
        member.group.onTick(now, false);
        assertThat(member.sent).isEmpty();

        member.group.onPersisted(member.records, now);

        assertThat(member.sent).hasSize(2);
    }
}
