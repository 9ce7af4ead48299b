package dev.stator.tools.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ArchiveTableTest {
    @Test
    void windowsGapsSpoolsAndFindingsAreShown() {
        String answer =
                """
                {"State":"OPEN","Location":"s3://backups","Epoch":"00000000000000ab",
                 "EpochBegan":"2026-01-01T00:00:00Z","EpochCause":"a copy","Manifest":7,"Layers":2,
                 "StoredBytes":20971520,"WantedBases":1,
                 "Tables":[{"Table":"","Days":7},
                  {"Table":"music","Days":7,"Earliest":"2026-01-01T00:00:01Z",
                   "Latest":"2026-01-01T09:00:00Z","LagSeconds":75,
                   "Gaps":[{"From":"2026-01-01T01:00:00Z","To":"2026-01-01T02:00:00Z"},
                           {"From":"2026-01-01T08:00:00Z"}]}],
                 "Nodes":[{"Node":"alpha","Answers":true,"SpoolBytes":0,"SpoolAgeSeconds":0,"LostBytes":0},
                  {"Node":"beta","Answers":true,"SpoolBytes":1,"SpoolAgeSeconds":300,
                   "LostBytes":2048,"Error":"no route"},{"Node":"gamma","Answers":false}],
                 "Findings":[{"Kind":"OBJECT_MISSING","Open":true,"Found":"2026-01-01T08:02:00Z",
                  "Group":"3","Detail":"a layer is gone"}]}
                """;

        assertThat(ArchiveTable.of(Answers.archive(answer)))
                .isEqualToNormalizingNewlines(
                        """
                        archive s3://backups
                        epoch 00000000000000ab since 2026-01-01T00:00:00Z
                        the epoch before was left: a copy
                        stored: 20 MiB in 2 files
                        full copies of partitions to be taken: 1

                        table                          days  earliest                     latest
                        (metadata)                        7  none yet                     -
                        music                             7  2026-01-01T00:00:01Z         2026-01-01T09:00:00Z (75 s ago)
                          gap from 2026-01-01T01:00:00Z to 2026-01-01T02:00:00Z
                          gap from 2026-01-01T08:00:00Z until a new full copy ends it

                        node                           upload queue
                        alpha                          empty
                        beta                           1 KiB, the oldest for 5 min; 2 KiB dropped; the upload fails: no route
                        gamma                          no answer

                        2026-01-01T08:02:00Z object missing in partition 3 (open): a layer is gone\
                        """);
    }

    @Test
    void aCopyIsNamedInTheHealthyLineForADay() {
        String answer =
                """
                {"State":"OPEN","Now":"%s","Findings":[
                 {"Kind":"COPY","Open":false,"Found":"2026-01-01T08:00:00Z","Detail":"a copy writes"}]}
                """;
        ArchiveHealth fresh =
                new ArchiveHealth(Answers.archive(answer.replace("%s", "2026-01-02T08:00:00Z")));
        assertThat(fresh.problems()).isEmpty();
        assertThat(fresh.summary()).isEqualTo("; a copy writes");
        assertThat(
                        new ArchiveHealth(
                                        Answers.archive(
                                                answer.replace("%s", "2026-01-03T08:00:00Z")))
                                .summary())
                .isEmpty();
    }

    @Test
    void aWrongClockIsNamedInTheHealthyLineForTheLongestRecoveryPeriod() {
        String answer =
                """
                {"State":"OPEN","Now":"%s","Tables":[{"Table":"","Days":7}],"Findings":[
                 {"Kind":"LATE_WRITE","Open":false,"Found":"2026-01-01T08:00:00Z","Detail":"a gap"}]}
                """;
        ArchiveHealth within =
                new ArchiveHealth(Answers.archive(answer.replace("%s", "2026-01-08T07:00:00Z")));
        ArchiveHealth after =
                new ArchiveHealth(Answers.archive(answer.replace("%s", "2026-01-08T09:00:00Z")));

        assertThat(within.problems()).isEmpty();
        assertThat(within.summary())
                .isEqualTo("; a wrong clock has cost restore points at 2026-01-01T08:00:00Z");
        assertThat(after.summary()).isEmpty();
    }

    @Test
    void aClusterWithoutAnArchiveIsShownTheKey() {
        assertThat(ArchiveTable.of(Answers.archive("{\"State\":\"NONE\"}")))
                .contains("lacks the key 'archive'");
    }
}
