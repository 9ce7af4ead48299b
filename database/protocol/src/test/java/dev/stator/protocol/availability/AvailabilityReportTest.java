package dev.stator.protocol.availability;

import static dev.stator.protocol.availability.Outage.Cause.ABSENT;
import static dev.stator.protocol.availability.Outage.Cause.DIED;
import static dev.stator.protocol.availability.Outage.Cause.FROZEN;
import static dev.stator.protocol.availability.Outage.Cause.UNHEARD;
import static dev.stator.protocol.availability.Outage.Cause.UNMEASURED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.error.ThrottlingReason.Access;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class AvailabilityReportTest {
    private static final HistoryQuery QUERY =
            new HistoryQuery(0, 900, 300, Subject.Kind.TABLE, "", "", true);

    private final AvailabilityReport report = new AvailabilityReport(QUERY, 800_000);

    private static NodeHistory node(String name, Outage... outages) {
        NodeHistory history = new NodeHistory(QUERY, name);
        List.of(outages).forEach(history::add);
        return history;
    }

    private static Outage outage(long fromSecond, long toSecond, Outage.Cause cause) {
        return new Outage(fromSecond * 1_000, toSecond * 1_000, cause);
    }

    private static TimeRanges.Range seconds(long from, long to) {
        return new TimeRanges.Range(from * 1_000, to * 1_000);
    }

    private static void write(NodeHistory node, long second, String table, long all, long failed) {
        SubjectCounts counts = new SubjectCounts(Subject.Kind.TABLE);
        counts.of(Subject.table("1", table)).of(Access.WRITE).add(all, failed, 0, 2_000_000);
        node.add(Subject.Kind.TABLE, second, new BinaryReader(counts.encode()));
    }

    @Test
    void countsAreAddedByStepAndSubjectAndTheWorstComesFirst() {
        NodeHistory alpha = node("alpha");
        write(alpha, 10, "busy", 1_000, 0);
        write(alpha, 310, "bad", 10, 1);
        NodeHistory beta = node("beta");
        write(beta, 599, "bad", 10, 4);
        report.add(true, alpha.encode());
        report.add(true, beta.encode());

        assertThat(report.point(0).of(Access.WRITE).availability()).isOne();
        assertThat(report.point(1).of(Access.WRITE).availability()).isEqualTo(0.75);
        assertThat(report.point(1).of(Access.READ).requests()).isZero();
        assertThat(report.total().requests()).isEqualTo(1_020);
        assertThat(report.worstSubjects(5))
                .map(each -> each.getKey().name() + " " + each.getValue().failed())
                .containsExactly("bad 5", "busy 0");
    }

    @Test
    void theServiceHasAnOutageOnlyWhileEveryRouterHasOne() {
        report.add(true, node("alpha", outage(100, 200, DIED), outage(300, 310, FROZEN)).encode());
        report.add(true, node("beta", outage(150, 250, DIED)).encode());
        report.add(true, node("added", outage(0, 500, ABSENT)).encode());
        report.add(false, node("storage", outage(600, 700, DIED)).encode());

        assertThat(report.totalOutages().ranges()).containsExactly(seconds(150, 200));
        assertThat(report.partialOutages().ranges())
                .containsExactly(seconds(100, 250), seconds(300, 310));
        assertThat(report.measuredMillis()).isEqualTo(800_000);
    }

    @Test
    void anUnresponsiveNodeIsDownSinceItsLastContactAndHidesNoCommonOutage() {
        NodeHistory alpha = node("alpha", outage(0, 50, ABSENT), outage(100, 200, DIED));
        alpha.addUnreachable("gamma", 400_000);
        NodeHistory beta = node("beta", outage(0, 60, ABSENT), outage(120, 500, DIED));
        beta.addUnreachable("gamma", 500_000);
        report.add(true, alpha.encode());
        report.add(true, beta.encode());
        report.addMissing("gamma", true, QueryOutcome.NO_ANSWER);

        assertThat(report.nodes().getLast().outages()).containsExactly(outage(400, 800, UNHEARD));
        assertThat(report.totalOutages().ranges()).containsExactly(seconds(120, 200));
        assertThat(report.measuredMillis()).isEqualTo(750_000);
    }

    @Test
    void anOlderVersionMayHaveAnswered() {
        report.add(true, node("alpha", outage(100, 200, DIED)).encode());
        report.add(true, node("beta", outage(0, 150, UNMEASURED), outage(150, 170, DIED)).encode());
        assertThat(report.totalOutages().ranges()).containsExactly(seconds(150, 170));

        report.addMissing("gamma", true, QueryOutcome.OLDER);
        assertThat(report.totalOutages().ranges()).isEmpty();
    }

    @Test
    void percentilesAreExactToAQuarter() {
        for (long nanos = 70_000; nanos < 30_000_000_000L; nanos += nanos / 7) {
            Tally tally = new Tally();
            tally.add(97, 0, 0, 20_000);
            tally.add(3, 0, 0, nanos);
            assertThat(tally.percentileMillis(0.5)).isLessThan(0.033);
            assertThat(tally.percentileMillis(0.99))
                    .isCloseTo((double) nanos / 1e6, withinPercentage(25));
        }
    }

    @Test
    void namesAreShortAndPlainAndSubjectsAreBounded() {
        assertThat(Subject.application("1", "a\033[2J\nb").name()).isEqualTo("a?[2J?b");
        assertThat(Subject.table("1", "x".repeat(999)).name()).hasSize(255);
        SubjectCounts counts = new SubjectCounts(Subject.Kind.TABLE);
        for (int i = 0; i < SubjectCounts.SUBJECTS_MAX + 7; i++) {
            counts.of(Subject.table("1", "t" + i)).of(Access.READ).add(1, 0, 0, 1);
        }
        assertThat(counts.size()).isEqualTo(SubjectCounts.SUBJECTS_MAX + 1);
        assertThat(counts.of(Subject.Kind.TABLE.others()).requests()).isEqualTo(7);
    }

    /** Files hold the counts in this form, and nodes of two versions exchange the whole. */
    @Test
    void anAnswerIsEncodedAsItEverWas() {
        NodeHistory history = node("a", outage(1, 2, FROZEN));
        write(history, 310, "t", 300, 2);
        history.addUnreachable("b", 5);
        assertThat(HexFormat.of().formatHex(history.encode().unsafeArray()))
                .isEqualTo(
                        "0161000001010018ac0200020001010131017400"
                                + "18ac0200020001e807d00f0201016205");
    }

    private void store(String zone, Outage... outages) {
        report.add(true, node(zone + report.nodes().size(), outages).encode());
        report.storesIn(zone);
    }

    private static Outage leaderless(long fromSecond, long toSecond, int percent) {
        return new Outage(
                fromSecond * 1_000, toSecond * 1_000, Outage.Cause.LEADERLESS, percent * 10_000);
    }

    @Test
    void aLostQuorumCountsInFullAndLostLeadersByTheirShare() {
        store("a", leaderless(100, 110, 30), outage(200, 250, Outage.Cause.NOT_READY));
        store("b", leaderless(100, 120, 40), outage(200, 250, DIED));
        store("c", outage(100, 300, DIED), leaderless(300, 400, 90));

        assertThat(report.totalOutages().ranges()).containsExactly(seconds(200, 250));
        assertThat(report.outage().millisWithin(0, Long.MAX_VALUE)).isEqualTo(53_000);
        assertThat(report.outage().millisWithin(105_000, 201_000)).isEqualTo(2_500);
        assertThat(report.measuredMillis()).isEqualTo(800_000);
    }

    @Test
    void nodesThatShareNoPartitionWithTheDeadOnesHideNoOutage() {
        store("a", outage(100, 200, DIED));
        store("a");
        store("b");
        store("c", leaderless(100, 200, 50));
        store("c");
        report.addMissing("dead", true, QueryOutcome.NO_ANSWER);
        report.storesIn("b");

        assertThat(report.outage().millisWithin(0, Long.MAX_VALUE)).isEqualTo(25_000);
    }

    @Test
    void theCausesOfLevel10AreEncodedAsTheyEverWere() {
        NodeHistory history = node("a", outage(1, 2, Outage.Cause.NOT_READY), leaderless(1, 2, 1));
        assertThat(HexFormat.of().formatHex(history.encode().unsafeArray()))
                .isEqualTo("01610000000002e807d00f06e807d00f07904e00");
    }
}
