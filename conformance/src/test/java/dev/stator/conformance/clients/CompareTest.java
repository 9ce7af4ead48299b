package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** {@code stator compare}, on differences that are planted. */
@Execution(ExecutionMode.CONCURRENT)
class CompareTest extends TwoServers {
    private static final int DIFFERENT = 4;
    private static final int UNDECIDED = 5;

    @BeforeEach
    void createTables() {
        source.create("").fill(60);
        target.create("").fill(60);
    }

    private void plant(String id, AttributeValue inSource, AttributeValue inTarget) {
        source.put(Map.of("id", AttributeValue.fromS(id), "x", inSource));
        target.put(Map.of("id", AttributeValue.fromS(id), "x", inTarget));
    }

    private static AttributeValue list(String... texts) {
        return AttributeValue.fromL(Stream.of(texts).map(AttributeValue::fromS).toList());
    }

    @Test
    void itemsAreComparedByValue() throws Exception {
        plant(
                "set",
                AttributeValue.fromSs(List.of("a", "b")),
                AttributeValue.fromSs(List.of("b", "a")));
        plant(
                "numbers",
                AttributeValue.fromNs(List.of("1", "20")),
                AttributeValue.fromNs(List.of("2E1", "1.0")));
        to.on(
                "Scan",
                call ->
                        new ApiProxy.Answer(
                                200,
                                call.pass().body().replace("{\"N\":\"0\"}", "{\"N\":\"0.00\"}")));

        run("compare")
                .endsWith(0, "the tables are equal (62 items in the source, 62 in the target)");

        assertThat(to.operations()).as("equal tables are read once").doesNotContain("BatchGetItem");
    }

    @Test
    void eachDifferenceIsListedAndRepairedOnlyAfterItsCounts() throws Exception {
        plant("type", AttributeValue.fromS("1"), AttributeValue.fromN("1"));
        plant("order", list("a", "b"), list("b", "a"));
        plant("cut", list("ab", "c"), list("a", "bc"));
        plant(
                "digit",
                AttributeValue.fromN("1." + "0".repeat(36) + "1"),
                AttributeValue.fromN("1"));
        target.delete("7");
        target.put("line\n\u202E", 1);
        Set<Map<String, AttributeValue>> before = target.items();

        ToolRun counted = run("compare", "--wait=0", "--repair").endsWith(DIFFERENT);

        assertThat(counted.standardOutput().lines())
                .containsExactlyInAnyOrder(
                        "different: {\"id\":{\"S\":\"type\"}}",
                        "different: {\"id\":{\"S\":\"order\"}}",
                        "different: {\"id\":{\"S\":\"cut\"}}",
                        "different: {\"id\":{\"S\":\"digit\"}}",
                        "only in the source: {\"id\":{\"S\":\"7\"}}",
                        "only in the target: {\"id\":{\"S\":\"line\\n\\" + "u202e\"}}",
                        "the tables differ: 1 only in the source, 1 only in the target, 4 different"
                                + " (64 items in the source, 64 in the target)",
                        "the repair adds 1 item to the target, replaces 4 and deletes 1; add --yes to carry it out");
        assertThat(target.items()).isEqualTo(before);

        run("compare", "--wait=0", "--repair", "--yes").endsWith(0, "repaired 6 items");
        assertThat(target.items()).isEqualTo(source.items());
        assertThat(Files.readAllLines(replaced().getFirst())).hasSize(5);
    }

    @Test
    void aRepairThatHasNoEffectIsNoSuccess() throws Exception {
        target.delete("7");
        to.on("BatchWriteItem", _ -> new ApiProxy.Answer(200, "{\"UnprocessedItems\":{}}"));

        run("compare", "--wait=0", "--repair", "--yes").endsWith(DIFFERENT);
    }

    @Test
    void aRepairThatOvertakesANewerWriteIsRepeated() throws Exception {
        source.put("1", 1);
        AtomicInteger writes = new AtomicInteger();
        to.on(
                "BatchWriteItem",
                call -> {
                    if (writes.incrementAndGet() == 1) {
                        source.put("1", 2);
                        target.put("1", 2);
                    }
                    return call.pass();
                });

        run("compare", "--wait=1", "--repair", "--yes").endsWith(0);

        assertThat(target.items()).isEqualTo(source.items());
        assertThat(replaced()).as("a file for each pass").hasSize(2);
    }

    @Test
    void aWriteThatIsOnItsWayIsNoDifference() throws Exception {
        source.put("1", 1);
        AtomicInteger looks = new AtomicInteger();
        to.on(
                "BatchGetItem",
                call -> {
                    if (looks.incrementAndGet() == 3) {
                        target.put("1", 1);
                    }
                    return call.pass();
                });

        run("compare", "--wait=60").endsWith(0, "the tables are equal");
    }

    @Test
    void anItemThatNeverRestsIsNeitherEqualNorDifferent() throws Exception {
        AtomicInteger version = new AtomicInteger();
        source.put("1", -1);
        from.on(
                "BatchGetItem",
                call -> {
                    source.put("1", version.incrementAndGet());
                    target.put("1", version.incrementAndGet());
                    return call.pass();
                });

        run("compare", "--wait=1").endsWith(UNDECIDED, "still changing: {\"id\":{\"S\":\"1\"}}");
    }

    @Test
    void onlyItemsThatTheOtherTableMayHaveExpiredAreExcused() throws Exception {
        long now = System.currentTimeMillis() / 1_000;
        source.expireBy("v");
        target.put("expired", now - 60);
        run("compare").endsWith(0, "apart from 1 expired item");

        target.put("later", now + 3_600);
        target.put("ignored", now - 6 * 366 * 86_400L);
        run("compare", "--wait=0").endsWith(DIFFERENT, "the tables differ: 2 only in the target");
    }

    @Test
    void anItemThatOnlyTheTargetExpiresIsLost() throws Exception {
        target.expireBy("v");
        source.put("kept", System.currentTimeMillis() / 1_000 - 60);

        run("compare", "--wait=0")
                .endsWith(DIFFERENT, "1 only in the source", "time to live by the attribute v");
        run("compare", "--wait=0", "--repair", "--yes")
                .endsWith(1, "nothing was repaired", "the same time to live");
        assertThat(to.operations()).doesNotContain("BatchWriteItem");
    }

    private static void describeAsReplica(ApiProxy server, String region, String other) {
        String replicas = "\"Replicas\":[{\"RegionName\":\"" + other + "\"}],\"TableArn\"";
        server.on(
                "DescribeTable",
                call ->
                        new ApiProxy.Answer(
                                200,
                                call.pass()
                                        .body()
                                        .replace("us-east-1", region)
                                        .replace("\"TableArn\"", replicas)));
    }

    @Test
    void replicasOfOneGlobalTableAreComparedButNotWritten() throws Exception {
        describeAsReplica(from, "eu-west-1", "us-west-2");
        describeAsReplica(to, "us-west-2", "eu-west-1");

        run("compare").endsWith(0);
        run("compare", "--repair").endsWith(1, "replicas of one global table");
        run("copy", "--lose-target-writes").endsWith(1, "replicas of one global table");
    }

    @Test
    void whatWasNotReadIsNeverEqual() throws Exception {
        target.put("more", 1);
        to.on(
                "Scan",
                call -> {
                    ApiProxy.Answer answer = call.pass();
                    return call.body().contains("\"TotalSegments\":8")
                                    && answer.body().contains("more")
                            ? new ApiProxy.Answer(200, "{\"Count\":7,\"Items\":[]}")
                            : answer;
                });

        ToolRun compare = run("compare", "--wait=0").says("an invalid answer to Scan");
        to.pass("Scan");

        compare.endsWith(DIFFERENT, "1 only in the target");
    }
}
