package dev.stator.tools.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.GroupCall.Groups;
import dev.stator.model.admin.MonitorCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In the texts, ' stands for ". */
class HealthTest {
    private static final String NODES =
            json(
                    "{'Nodes':[{'Name':'a','Zone':'z','Replicas':1,'Leads':0,'State':'ACTIVE','Roles':['router','memds'],'Answers':true},"
                            + "{'Name':'d','Zone':'z','Replicas':0,'Leads':0,'State':'DRAINED','Roles':['storage'],'Answers':false}]}");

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
        Health health = Health.of(Answers.nodes(NODES));
        Answers.groups(page(groups)).groups().forEach(health::add);
        return health;
    }

    @Test
    void aRouterWithoutKeysIsAProblemWhileItsAlarmFires() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        List<MonitorCall.Alarm> alarms =
                List.of(
                        new MonitorCall.Alarm(
                                "RouterWithoutKeys",
                                "CRITICAL",
                                "routers",
                                "b",
                                List.of("b"),
                                0,
                                Optional.empty(),
                                "why",
                                ""));

        health.add(new MonitorCall.Alarms(List.of(), alarms, List.of()));
        assertThat(health.isHealthy()).isTrue();

        health.add(new MonitorCall.Alarms(alarms, List.of(), List.of()));
        assertThat(health.isUnhealthy()).isTrue();
        assertThat(health.problemLines()).containsExactly("a router asks for no keys: why");
    }

    @Test
    void anAlarmAboutTheFunctionsIsRemarkedOn() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        List<MonitorCall.Alarm> alarms =
                List.of(
                        new MonitorCall.Alarm(
                                "FunctionsInvalid",
                                "critical",
                                "",
                                "b",
                                List.of("b"),
                                0,
                                Optional.empty(),
                                "why",
                                ""));

        health.add(new MonitorCall.Alarms(alarms, alarms, List.of()));

        assertThat(health.invalidFiles())
                .containsExactly(
                        "the functions of b are invalid, so it could not start again: why");
    }

    @Test
    void anAlarmAboutTheCredentialsIsRemarkedOn() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        List<MonitorCall.Alarm> alarms =
                Stream.of("CredentialsInvalid", "NodeWasSilent")
                        .map(name ->
                                new MonitorCall.Alarm(
                                        name,
                                        "critical",
                                        "",
                                        "b",
                                        List.of("b"),
                                        0,
                                        Optional.empty(),
                                        "why",
                                        ""))
                        .toList();
        health.add(new MonitorCall.Alarms(alarms, alarms, List.of()));

        assertThat(health.isHealthy()).isTrue();
        assertThat(health.asText().lines().skip(1))
                .containsExactly(
                        "note: the credentials of b are invalid, so it could not start again: why");
        assertThat(health.invalidFiles()).hasSize(1);
    }

    @Test
    void aNodeThatHasJustComeBackIsNotCalledUnneeded() {
        assertThat(health(group(2, "a", "OK", "OK", "OK", "OK")).asText())
                .startsWith("healthy")
                .doesNotContain("no answer");
    }

    @Test
    void threeWholeReplicasAndALeaderAreHealthyWhateverAFourthMemberDoes() {
        Health health =
                health(
                        group(2, "a", "OK", "OK", "OK"),
                        group(3, "b", "OK", "OK", "OK", "AWAY LOG"));
        assertThat(health.isHealthy()).isTrue();
        assertThat(health.asText())
                .isEqualTo(
                        "healthy: 2 partitions, each with a leader and three complete replicas; no answer from d, which no partition needs");
        assertThat(health.asJson())
                .isEqualTo(json("{'Status':'HEALTHY','Partitions':2,'Problems':[]}"));
    }

    @Test
    void aReplicaThatWaitsForStreamRecordsIsUnhealthyThoughItHasItsItems() {
        assertThat(health(group(2, "a", "OK", "OK", "LACKS_RECORDS")).asText().lines())
                .containsExactly(
                        "unhealthy:",
                        "  node c waits for stream records: 1 partition (table songs; partition 2)");
    }

    @Test
    void theWorstComesFirst() {
        Health health =
                health(
                        group(2, "a", "OK", "OK", "BEHIND"),
                        group(3, "a", "OK", "AWAY", "INCOMPLETE"),
                        group(4, "", "DAMAGED", "MISSING", "STOPPED"));
        assertThat(health.isHealthy()).isFalse();
        assertThat(health.asText().lines())
                .containsExactly(
                        "unhealthy:",
                        "  no leader: 1 partition (table songs; partition 4)",
                        "  no complete replica: 1 partition (table songs; partition 4)",
                        "  two of three replicas are not complete: 1 partition (table songs; partition 3)",
                        "  one of three replicas is not complete: 1 partition (table songs; partition 2)",
                        "  node a has damaged replicas: 1 partition (table songs; partition 4)",
                        "  node c has replicas that have stopped: 1 partition (table songs; partition 4)",
                        "  node b does not answer: 1 partition (table songs; partition 3)",
                        "  node b lacks replicas that it should have: 1 partition (table songs; partition 4)",
                        "  node c waits for items: 1 partition (table songs; partition 3)",
                        "  node c is behind the leader: 1 partition (table songs; partition 2)");
    }

    @Test
    void anArchiveThatKeepsUpIsNamedWithItsNewEpoch() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(
                Answers.archive(
                        """
                        {'Now':'2026-01-01T12:00:00Z','EpochBegan':'2026-01-01T11:00:00Z','EpochCause':'copies',
                        'Epoch':'00000000000000ab',
                         'Tables':[{'Table':'t','Days':1,'Earliest':'2026-01-01T00:00:00Z','Latest':'2026-01-01T00:00:00Z',
                        'LagSeconds':30,'Gaps':[{'From':'2026-01-01T00:00:00Z'}]},{'Table':'u','Days':1}],
                        'Findings':[{'Kind':'HOLE','Open':false,'Found':'2026-01-01T00:00:00Z','Detail':''}]}\
                        """));
        assertThat(health.asText())
                .startsWith("healthy")
                .contains("archive: restorable up to 30", "new epoch at 2026-01-01T11:00:00Z")
                .contains("gaps in the recovery windows: 1")
                .contains("tables without a recovery window yet: 1");
        assertThat(health.asJson()).contains(json("'ArchiveLagSeconds':30"));
    }

    @Test
    void eachFaultOfTheArchiveIsAProblem() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(
                Answers.archive(
                        """
                        {'Error':'refused',
                        'Tables':[{'Table':'t','Days':1,'Earliest':'2026-01-01T00:00:00Z','Latest':'2026-01-01T00:00:00Z',
                        'LagSeconds':301,'Gaps':[]}],
                         'Nodes':[{'Node':'a','Answers':false},
                        {'Node':'b','Answers':true,'SpoolBytes':1,'SpoolAgeSeconds':1,'LostBytes':0,
                        'Error':'timed out'}],
                         'Findings':[{'Kind':'HOLE','Found':'2026-01-01T00:00:00Z','Open':true,'Detail':'x is missing'}]}\
                        """));
        assertThat(health.asText())
                .containsSubsequence(
                        "unhealthy",
                        "the archive has an open finding: x is missing",
                        "the archiver fails: refused",
                        "node b cannot upload to the archive: timed out",
                        "more than 5 minutes behind")
                .doesNotContain("node a");
    }

    @Test
    void aClusterWithoutAnArchiveIsHealthyAndGetsANotice() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(Answers.archive("{'State':'NONE'}"));
        assertThat(health.asText()).startsWith("healthy").contains("no archive");
    }

    @Test
    void aShortBackupIsNamedInTheHealthyLine() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(
                Answers.archive(
                        "{'ShortBackups':1,'Losses':[{'Kind':'SHORT_BACKUP','Id':'b','Detail':'why'}]}"));
        assertThat(health.asText()).startsWith("healthy").endsWith("short backups: why");
    }

    @Test
    void lossesAreProblemsThatAnUpgradeSetsAside() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(
                Answers.archive(
                        "{'Findings':[{'Kind':'HOLE','Open':true,'Found':'2026-01-01T00:00:00Z','Detail':''}]}"));
        assertThat(health.excludeLosses()).isEmpty();

        health.addArchive(
                Answers.archive(
                        "{'LostBackups':3,'LostWindows':1,'Losses':[{'Kind':'BACKUP','Id':'b','Detail':'why'}]}"));
        assertThat(health.asText())
                .contains(
                        "unhealthy",
                        "backups are lost: why; and 2 more",
                        "restore points are lost: 1");
        assertThat(health.excludeLosses()).hasSize(3);
        assertThat(health.isHealthy()).isTrue();
    }

    @Test
    void aDeletionThatWaitsIsAProblemAndNoLoss() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        var archive =
                Answers.archive("{'Losses':[{'Kind':'BACKUP','Id':'deletion-7','Detail':'why'}]}");
        health.addArchive(archive);
        assertThat(health.asText()).contains("unhealthy", "a deletion waits: why");
        assertThat(LossTable.of(archive).acceptable()).as("what --all gives up").isEmpty();
        assertThat(LossTable.of(archive).lines()).containsExactly("waiting deletion-7: why");
    }

    @Test
    void aFullArchiveIsNamedSo() {
        Health health = health(group(2, "a", "OK", "OK", "OK"));
        health.addArchive(
                Answers.archive(
                        "{'Findings':[{'Open':true,'Kind':'TOO_LARGE','Found':'2026-01-01T00:00:00Z','Detail':'why'}]}"));
        assertThat(health.asText()).contains("the archive is full: why").doesNotContain("gap");
    }

    @Test
    void aLogReplicaIsNoWholeReplica() {
        assertThat(health(group(2, "a", "OK", "OK", "OK ABSENT", "OK LOG")).asText())
                .contains("one of three replicas is not complete", "node c has no vote");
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
    void aReportedLagCountsOnlyIfWritesInFlightCannotExplainIt() {
        for (String state : List.of("", "UNKNOWN")) {
            String group = group(2, "a", state, state, state);
            assertThat(health(group.replace("Entries':0", "Entries':1000")).isUnhealthy())
                    .isFalse();
            assertThat(health(group.replace("Entries':0", "Entries':1001")).asText())
                    .contains("node c is behind the leader");
        }
    }

    @Test
    void aClusterWithoutMemDsIsNotHealthy() {
        Health health = Health.of(Answers.nodes(NODES.replace("true", "false")));
        Answers.groups(page(group(2, "a", "OK", "OK", "OK"))).groups().forEach(health::add);
        assertThat(health.asText()).startsWith("unhealthy").contains("no MemDS node answers");
    }

    @Test
    void tenThousandGroupsWithOneCauseAreOneLineAndTwoProblemsInJson() {
        Health health =
                health(
                        IntStream.range(0, 10_000)
                                .mapToObj(id -> group(id, "a", "OK", "OK", "AWAY"))
                                .toArray(String[]::new));
        assertThat(health.asText().lines())
                .containsExactly(
                        "unhealthy:",
                        "  node c does not answer: 10000 partitions (table songs; partitions 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, ...); one of three replicas is not complete");
        assertThat(health.asJson()).contains("TWO_WHOLE_REPLICAS", "AWAY");
    }

    @Test
    void aPageSaysWhereTheNextBegins() {
        Groups page =
                Answers.groups(json("{'Groups':[" + group(2, "a", "OK") + "],'LastGroup':'2'}"));
        assertThat(page.groups()).hasSize(1);
        assertThat(page.lastGroup()).contains("2");
        assertThat(GroupTable.of(page)).endsWith("add --after 2");
    }

    @Test
    void theTableOfGroupsMarksMembersAndTheLackOfALeader() {
        assertThat(
                        GroupTable.of(
                                Answers.groups(
                                        page(
                                                group(
                                                        2,
                                                        "",
                                                        "OK",
                                                        "DAMAGED",
                                                        "AWAY ABSENT",
                                                        "OK LOG")))))
                .containsPattern(
                        "2 +songs +\\(none\\) +a, b \\(damaged\\), c \\(absent, down\\), d \\(log\\)$");
    }

    @Test
    void anOverduePartitionIsAProblemAndANewOneIsNot() {
        var scrubs =
                Answers.scrubs(
                        """
                        {"On":true,"Nodes":[],"Groups":[
                          {"Group":"3","Table":"old","Answers":true,"Verified":"2027-01-01T00:00:00Z",
                           "AgeSeconds":200000,"Overdue":true,"Findings":[]},
                          {"Group":"4","Table":"new","Answers":true,"AgeSeconds":5,"Overdue":false,"Findings":[]}]}
                        """);
        Health health = Health.of(Answers.nodes("{'Nodes':[]}"));
        health.add(scrubs);

        assertThat(health.asText())
                .contains(
                        "not verified by the scrub for two periods: 1 partition (table old; partition 3)");
        assertThat(health.asJson())
                .contains("\"OldestVerificationSeconds\":200000,\"ScrubFindings\":0");
    }
}
