package dev.stator.tools.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.tools.report.ScrubTracker.ScrubOutcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The verdict of {@code scrub --now} on the archive, where the partitions are all equal. */
class ScrubTrackerTest {
    private static final String EARLIER = "\"2027-01-01T00:00:00Z\"";
    private static final String NOW = "\"2027-01-01T01:00:00Z\"";
    private static final String CHECKED = "\"Checked\":" + NOW;

    private final ScrubTracker wanted;
    private int pass;

    ScrubTrackerTest() throws IOException {
        wanted = new ScrubTracker(new ScrubTable(new RowBuffer(false), Optional.empty()), false);
    }

    private String printed() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        wanted.print(new PrintStream(out, true, StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8).strip();
    }

    private void take(String archive) throws IOException {
        ScrubTable listing = new ScrubTable(new RowBuffer(false), Optional.of("t"));
        ScrubTracker.GroupCounts counts = new ScrubTracker.GroupCounts();
        wanted.count(
                listing.add(
                        Answers.scrubs(
                                """
                                {"On":true,"Nodes":[],"Groups":[{"Group":"3","Table":"t","Answers":true,
                                 "AgeSeconds":0,"Overdue":false,"Findings":[],
                                 "LastPass":{"Number":%d,"Bytes":1,"Complete":true,"Copies":["a"],"Missed":[],
                                  "Indexes":0,"MissedIndexes":0,"Archive":"COMPARED"}}]}
                                """
                                        .formatted(++pass))),
                counts);
        listing.addArchive(Answers.archive("{'Now':%s,%s}".formatted(NOW, archive)));
        wanted.update(listing, counts);
    }

    private static String finding(String kind, String found, boolean isOpen, int group) {
        return CHECKED
                + ",'Findings':[{'Kind':'%s','Found':%s,'Open':%s,'Group':'%d','Detail':''}]"
                        .formatted(kind, found, isOpen, group);
    }

    @Test
    void theCheckIsAskedForAgainUntilOneHasBegunAfterTheRequest() throws IOException {
        assertThat(wanted.asksForObjects()).isTrue();
        take("\"Checking\":true");
        assertThat(wanted.asksForObjects()).isFalse();
        take("\"Checked\":" + EARLIER);
        assertThat(wanted.isDone()).isFalse();
        assertThat(wanted.asksForObjects()).isTrue();
        take(CHECKED);
        assertThat(wanted.isDone()).isTrue();
        assertThat(printed()).contains("a, archive", "archive: checked", "equal:");
    }

    @Test
    void anArchiveThatIsUnavailableIsNotVerified() throws IOException {
        for (int i = 0; i < ArchiveCheckTracker.FAILURES_MAX; i++) {
            assertThat(wanted.isDone()).isFalse();
            take("\"Checking\":true,\"Error\":\"refused\"");
        }
        assertThat(wanted.isDone()).isTrue();
        assertThat(wanted.outcome()).isEqualTo(ScrubOutcome.NOT_VERIFIED);
        assertThat(printed()).contains("fails: refused").endsWith("the archive's objects");
    }

    @Test
    void onlyOpenAndNewFindingsOfTheListedGroupsCount() throws IOException {
        take("\"Checking\":true");
        assertThat(outcomeOf(finding("HOLE", EARLIER, true, 3))).isEqualTo(ScrubOutcome.FINDINGS);
        assertThat(outcomeOf(finding("OBJECT_MISSING", NOW, false, 3)))
                .isEqualTo(ScrubOutcome.FINDINGS);
        assertThat(outcomeOf(finding("HOLE", EARLIER, false, 3))).isEqualTo(ScrubOutcome.EQUAL);
        assertThat(outcomeOf(finding("HOLE", NOW, true, 4))).isEqualTo(ScrubOutcome.EQUAL);
        assertThat(outcomeOf(finding("CONTRADICTED", NOW, false, 3))).isEqualTo(ScrubOutcome.EQUAL);
    }

    @Test
    void aFindingThatWasClosedBeforeTheCheckIsNotRepeated() throws IOException {
        take("\"Checking\":true");
        take(finding("OBJECT_ALTERED", EARLIER, false, 3));
        assertThat(printed()).doesNotContain("object altered");
        take(finding("OBJECT_ALTERED", NOW, false, 3));
        assertThat(printed()).contains("object altered in partition 3 (closed)");
    }

    private ScrubOutcome outcomeOf(String archive) throws IOException {
        take(archive);
        return wanted.outcome();
    }

    @Test
    void aLostBackupOfTheListedTableCounts() throws IOException {
        String lost =
                CHECKED
                        + ",'LostBackups':1,'Losses':[{'Kind':'BACKUP','Id':'b','Detail':'','Table':";
        take("\"Checking\":true");
        assertThat(outcomeOf(lost + "\"other\"}]")).isEqualTo(ScrubOutcome.EQUAL);
        assertThat(outcomeOf(lost + "\"t\"}]")).isEqualTo(ScrubOutcome.FINDINGS);
    }
}
