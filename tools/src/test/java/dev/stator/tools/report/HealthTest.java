package dev.stator.tools.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** In the texts, ' stands for ". */
class HealthTest {
    private static final String NODES =
            json(
                    "{'Nodes':[{'Name':'a','State':'ACTIVE','Roles':['router','memds'],'Answers':true},"
                            + "{'Name':'d','State':'DRAINED','Roles':['storage'],'Answers':false}]}");

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    /** Each member is a state, or a state and a role; the nodes are a, b, c and d. */
    private static String group(int id, String leader, String... members) {
        List<String> all = new ArrayList<>();
        for (String member : members) {
            String[] words = (member + " STORAGE").split(" ", -1);
            all.add(
                    "{'Node':'%c','Role':'%s','MissingEntries':0%s}"
                            .formatted(
                                    (char) ('a' + all.size()),
                                    words[1],
                                    words[0].isEmpty() ? "" : ",'State':'" + words[0] + "'"));
        }
        return "{'Group':'%d','Table':'songs','Leader':'%s','Members':[%s]}"
                .formatted(id, leader, String.join(",", all));
    }

    private static String page(String... groups) {
        return json("{'Groups':[" + String.join(",", groups) + "]}");
    }

    private static Health health(String... groups) {
        Health health = Health.of(NodePage.of(NODES));
        health.add(GroupPage.of(page(groups)));
        return health;
    }

    @Test
    void threeWholeReplicasAndALeaderAreHealthyWhateverAFourthMemberDoes() {
        Health health =
                health(
                        group(2, "a", "OK", "OK", "OK"),
                        group(3, "b", "OK", "OK", "OK", "AWAY LOG"));
        assertThat(health.isHealthy()).isTrue();
        assertThat(health.forPeople())
                .isEqualTo(
                        "healthy: 2 partitions, each with a leader and three whole replicas; no answer from d, which no partition needs");
        assertThat(health.asJson())
                .isEqualTo(json("{'Status':'HEALTHY','Partitions':2,'Problems':[]}"));
    }

    @Test
    void theWorstComesFirst() {
        Health health =
                health(
                        group(2, "a", "OK", "OK", "BEHIND"),
                        group(3, "a", "OK", "AWAY", "INCOMPLETE"),
                        group(4, "", "DAMAGED", "MISSING", "STOPPED"));
        assertThat(health.isHealthy()).isFalse();
        assertThat(health.forPeople().lines())
                .containsExactly(
                        "unhealthy:",
                        "  no leader: 1 partition (table songs; group 4)",
                        "  no whole replica: 1 partition (table songs; group 4)",
                        "  two of three replicas are not whole: 1 partition (table songs; group 3)",
                        "  one of three replicas is not whole: 1 partition (table songs; group 2)",
                        "  node a has damaged replicas: 1 partition (table songs; group 4)",
                        "  node c has replicas that have stopped: 1 partition (table songs; group 4)",
                        "  node b does not answer: 1 partition (table songs; group 3)",
                        "  node b lacks replicas that it should have: 1 partition (table songs; group 4)",
                        "  node c waits for items: 1 partition (table songs; group 3)",
                        "  node c is behind the leader: 1 partition (table songs; group 2)");
    }

    @Test
    void anArchiveThatKeepsUpIsNamedWithItsNewEpoch() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(
                json(
                        """
                        {'Now':'2026-01-01T12:00:00Z','EpochBegan':'2026-01-01T11:00:00Z','EpochCause':'copies',
                         'Tables':[{'Latest':'x','LagSeconds':30},{'Gaps':[{}]}],'Findings':[{'Open':false}]}\
                        """));
        assertThat(health.forPeople())
                .startsWith("healthy")
                .contains("archive: restorable up to 30", "new epoch at 2026-01-01T11:00:00Z")
                .contains("gaps in the archive's windows: 1");
        assertThat(health.asJson()).contains(json("'ArchiveLagSeconds':30"));
    }

    @Test
    void eachFaultOfTheArchiveIsAProblem() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(
                json(
                        """
                        {'Error':'refused','Tables':[{'Latest':'x','LagSeconds':301}],
                         'Nodes':[{'Node':'a'},{'Node':'b','Error':'timed out'}],
                         'Findings':[{'Open':true,'Detail':'x is missing'}]}\
                        """));
        assertThat(health.forPeople())
                .containsSubsequence(
                        "unhealthy",
                        "the archive has an open finding: x is missing",
                        "the archivist fails: refused",
                        "node b cannot upload to the archive: timed out",
                        "more than 5 minutes behind")
                .doesNotContain("node a");
    }

    @Test
    void aClusterWithoutAnArchiveIsHealthyAndToldSo() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(json("{'State':'NONE'}"));
        assertThat(health.forPeople()).startsWith("healthy").contains("no archive");
    }

    @Test
    void aShortBackupIsNamedInTheHealthyLine() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(
                json("{'ShortBackups':1,'Losses':[{'Kind':'SHORT_BACKUP','Detail':'why'}]}"));
        assertThat(health.forPeople()).startsWith("healthy").endsWith("short backups: why");
    }

    @Test
    void lossesAreProblemsThatAnUpgradeSetsAside() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(json("{'Findings':[{'Open':true}]}"));
        assertThat(health.setLossesAside()).isEmpty();

        health.addArchive(
                json(
                        "{'LostBackups':3,'LostWindows':1,'Losses':[{'Kind':'BACKUP','Detail':'why'}]}"));
        assertThat(health.forPeople())
                .contains("unhealthy", "backups are lost: why; and 2 more", "moments are lost: 1");
        assertThat(health.setLossesAside()).hasSize(3);
        assertThat(health.isHealthy()).isTrue();
    }

    @Test
    void aFullArchiveIsNamedSo() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(json("{'Findings':[{'Open':true,'Kind':'TOO_LARGE','Detail':'why'}]}"));
        assertThat(health.forPeople()).contains("the archive is full: why").doesNotContain("gap");
    }

    @Test
    void aLogReplicaIsNoWholeReplica() {
        assertThat(health(group(2, "a", "OK", "OK", "OK ABSENT", "OK LOG")).forPeople())
                .contains("one of three replicas is not whole", "node c has no vote");
    }

    @Test
    void whatCannotBeCheckedIsNotHealthy() {
        for (Health health :
                List.of(
                        health(group(2, "a", "OK", "OK", "UNKNOWN")),
                        health(group(2, "a", "", "", "")),
                        health())) {
            assertThat(health.isHealthy()).isFalse();
            assertThat(health.asJson()).startsWith(json("{'Status':'UNKNOWN'"));
        }
        assertThat(health(group(2, "a", "OK", "AWAY", "UNKNOWN")).asJson())
                .startsWith(json("{'Status':'UNHEALTHY'"));
    }

    @Test
    void aReportedLagCountsOnlyIfWritesUnderWayCannotExplainIt() {
        for (String state : List.of("", "UNKNOWN")) {
            String group = group(2, "a", state, state, state);
            assertThat(health(group.replace("Entries':0", "Entries':1000")).isUnhealthy())
                    .isFalse();
            assertThat(health(group.replace("Entries':0", "Entries':1001")).forPeople())
                    .contains("node c is behind the leader");
        }
    }

    @Test
    void aClusterWithoutMemDsIsNotHealthy() {
        Health health = Health.of(NodePage.of(NODES.replace("true", "false")));
        health.add(GroupPage.of(page(group(2, "a", "OK", "OK", "OK"))));
        assertThat(health.forPeople()).startsWith("unhealthy").contains("no MemDS node answers");
    }

    @Test
    void tenThousandGroupsWithOneCauseAreOneLineAndTwoProblemsInJson() {
        Health health =
                health(
                        IntStream.range(0, 10_000)
                                .mapToObj(id -> group(id, "a", "OK", "OK", "AWAY"))
                                .toArray(String[]::new));
        assertThat(health.forPeople().lines())
                .containsExactly(
                        "unhealthy:",
                        "  node c does not answer: 10000 partitions (table songs; groups 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, ...); one of three replicas is not whole");
        assertThat(health.asJson()).contains("TWO_WHOLE_REPLICAS", "AWAY");
    }

    @Test
    void aPageSaysWhereTheNextBegins() {
        GroupPage page =
                GroupPage.of(json("{'Groups':[" + group(2, "a", "OK") + "],'LastGroup':'2'}"));
        assertThat(page.groups()).hasSize(1);
        assertThat(page.last()).contains("2");
    }

    @Test
    void theTableOfGroupsMarksMembersAndTheLackOfALeader() {
        assertThat(GroupTable.of(page(group(2, "", "OK", "DAMAGED", "AWAY ABSENT", "OK LOG"))))
                .containsPattern(
                        "2 +songs +\\(none\\) +a, b \\(damaged\\), c \\(absent, away\\), d \\(log\\)$");
    }

    @Test
    void anOverduePartitionIsAProblemAndANewOneIsNot() {
        ScrubTable scrubs = new ScrubTable();
        scrubs.add(
                """
                {"On":true,"Groups":[
                {"Group":"3","Table":"old","Answers":true,"Verified":"2027-01-01T00:00:00Z",
                 "AgeSeconds":200000,"Overdue":true},
                {"Group":"4","Table":"new","Answers":true,"AgeSeconds":5,"Overdue":false}]}\
                """);
        Health health = Health.of(NodePage.of("{}"));
        health.add(scrubs);

        assertThat(health.forPeople())
                .contains(
                        "not verified by the scrub for two periods: 1 partition (table old; group 3)");
        assertThat(health.asJson())
                .contains("\"OldestVerificationSeconds\":200000,\"ScrubFindings\":0");
    }
}
