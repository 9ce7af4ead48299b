package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** {@code stator cutover}, the way back, and what protects the live table. */
@Execution(ExecutionMode.CONCURRENT)
class CutoverTest extends TwoServers {
    private String elsewhere() {
        return "--state=" + directory.resolve("elsewhere");
    }

    private void withholdRecords() {
        from.on(
                "GetRecords",
                call ->
                        new ApiProxy.Answer(
                                200,
                                call.body()
                                        .replace(
                                                "\"ShardIterator\"",
                                                "\"Records\":[],\"NextShardIterator\"")));
    }

    @Test
    void aSilentStreamIsNotTakenForAnEmptyOne() throws Exception {
        ToolRun copy = follow();
        copy.close();
        withholdRecords();
        source.put("1", 1);

        ToolRun cutover =
                run("cutover").says("the tables differ (1 different); waiting for late records");
        from.pass("GetRecords");

        cutover.endsWith(0, "the target has everything");
        assertThat(target.items()).isEqualTo(source.items());
    }

    @Test
    void anApplicationThatStillWritesOrHasMovedEarlyPreventsIt() throws Exception {
        ToolRun copy = follow();
        AtomicInteger version = new AtomicInteger();
        from.on(
                "GetRecords",
                call -> {
                    source.put("1", version.incrementAndGet());
                    return call.pass();
                });
        run("cutover", "--timeout=6")
                .endsWith(1, "The application must stop writing first", "There was no cut-over");
        copy.endsWith(0, "stopped for the cut-over");

        from.pass("GetRecords");
        target.put("early", 1);
        run("cutover", "--timeout=10")
                .endsWith(1, "only in the target: {\"id\":{\"S\":\"early\"}}");
        assertThat(target.get("early")).isNotEmpty();
    }

    @Test
    void theOldDirectionIsRefusedFromAnyFolderUntilTheNextCutover() throws Exception {
        follow();
        ToolRun forgotten = run("copy", "--follow", "--overwrite", elsewhere()).says("caught up");
        run("cutover").endsWith(0);
        target.put("1", 1);
        Set<Map<String, AttributeValue>> live = target.items();

        forgotten.endsWith(1, "cut-over");
        source.put("2", 2);
        for (String folder : List.of("--state=" + state(), elsewhere())) {
            to.first("ListTagsOfResource", ApiProxy.Answer.EMPTY, ApiProxy.Answer.EMPTY);
            run("copy", "--follow", folder)
                    .endsWith(1, "is the live table", "--lose-target-writes");
            run("copy", "--restart", "--overwrite", folder).endsWith(1, "is the live table");
            run("compare", "--repair", "--yes", folder).endsWith(1, "is the live table");
            run("cutover", folder).endsWith(1, "is the live table");
        }
        assertThat(target.items()).isEqualTo(live);

        source.put("2", 0);
        to.operations().clear();
        ToolRun back = runBack("copy", "--follow").says("caught up");
        assertThat(back.output()).doesNotContain("copied", "repair");
        assertThat(to.operations()).doesNotContain("Scan");
        awaitEqual();
        runBack("cutover").endsWith(0);

        runBack("copy", "--overwrite", "--restart", elsewhere()).endsWith(1, "is the live table");
        source.put("3", 3);
        run("copy", "--follow");
        awaitEqual();
    }

    @Test
    void aWriteThatIsRetriedAcrossTheCutoverSparesTheLiveTable() throws Exception {
        ToolRun cutOff = follow(elsewhere());
        AtomicInteger attempts = new AtomicInteger();
        AtomicBoolean isCutOff = new AtomicBoolean(true);
        to.on(
                "BatchWriteItem",
                call -> {
                    attempts.incrementAndGet();
                    return isCutOff.get() ? ApiProxy.Answer.error(503, "Unavailable") : call.pass();
                });
        source.put("1", 1);
        await().atMost(ToolRun.PATIENCE).until(() -> attempts.get() > 0);
        target.put("1", 1);
        run("copy", "--follow", "--overwrite").says("caught up");
        run("cutover").endsWith(0);

        target.put("1", 2);
        isCutOff.set(false);

        cutOff.endsWith(1, "cut-over");
        assertThat(target.get("1")).isEqualTo(CopiedTable.item("1", 2));
    }

    @Test
    void nothingElseWritesWhileItCompares() throws Exception {
        follow();
        CompletableFuture<Void> comparing = new CompletableFuture<>();
        CompletableFuture<Void> refused = new CompletableFuture<>();
        to.on(
                "Scan",
                call -> {
                    if (comparing.complete(null)) {
                        refused.join();
                    }
                    return call.pass();
                });
        ToolRun cutover = run("cutover");
        comparing.get(1, TimeUnit.MINUTES);

        run("copy", "--overwrite", elsewhere()).endsWith(1, "has begun");
        cutover.close();
        refused.complete(null);

        run("compare", "--repair", "--yes").endsWith(1, "has begun");
        source.put("1", 1);
        run("copy", "--follow");
        awaitEqual();
    }

    @Test
    void aRareWriterEndsItAfterThreeComparisons() throws Exception {
        follow();
        AtomicInteger version = new AtomicInteger();
        from.on(
                "Scan",
                call -> {
                    if (call.body().contains("\"Segment\":3")) {
                        source.put("heartbeat", version.incrementAndGet());
                    }
                    return call.pass();
                });

        run("cutover")
                .endsWith(1, "each of 3 comparisons, last the item {\"id\":{\"S\":\"heartbeat\"}}");

        from.pass("Scan");
        run("copy", "--overwrite", elsewhere()).endsWith(0);
    }

    @Test
    void aFlagGivesUpTheWritesOfTheLiveTable() throws Exception {
        follow();
        runBack("compare", "--repair", "--yes").endsWith(1, "is the live table");
        run("cutover").endsWith(0);
        target.put("1", 1);

        run("copy", "--follow", "--lose-target-writes").says("caught up").close();

        assertThat(target.items()).isEqualTo(source.items());
        assertThat(Files.readString(replaced().getFirst())).contains("\"v\":{\"N\":\"1\"}");
        run("cutover").endsWith(0);
    }

    @Test
    void theEndOfADisabledStreamReplacesTheComparison() throws Exception {
        follow().close();
        ToolRun refused = run("cutover", "--no-compare").says("StreamEnabled=false");
        source.put("forgotten", 1);
        refused.endsWith(1, "is still written, last the item {\"id\":{\"S\":\"forgotten\"}}");
        run("cutover", "--no-compare", "--timeout=1").endsWith(1, "There was no cut-over");
        source.put("1", 1);
        from.operations().clear();

        ToolRun cutover = run("cutover", "--no-compare").says("StreamEnabled=false");
        disableTheStream();
        cutover.endsWith(0, "before its stream was disabled");

        assertThat(from.operations()).doesNotContain("Scan");
        assertThat(target.items()).isEqualTo(source.items());
    }

    private void disableTheStreamOnceTheCutoverHasBegun() {
        to.on(
                "TagResource",
                call -> {
                    if (call.body().contains(":begun")) {
                        disableTheStream();
                    }
                    return call.pass();
                });
    }

    private void disableTheStream() {
        source.client()
                .updateTable(it ->
                        it.tableName(source.name())
                                .streamSpecification(stream -> stream.streamEnabled(false)));
    }

    @Test
    void aStreamThatWasDisabledEarlierProvesNothing() throws Exception {
        follow().close();
        source.put("1", 1);
        withholdRecords();
        disableTheStreamOnceTheCutoverHasBegun();
        run("cutover", "--no-compare").endsWith(1, "is disabled already", "There was no cut-over");
        from.pass("GetRecords");
        to.pass("TagResource");
        source.put("2", 2);

        run("cutover", "--no-compare").endsWith(1, "is disabled already");
        run("cutover").endsWith(1, "1 different");

        source.client()
                .updateTable(it ->
                        it.tableName(source.name())
                                .streamSpecification(stream ->
                                        stream.streamEnabled(true).streamViewType("NEW_IMAGE")));
        run("cutover", "--no-compare").endsWith(1, "was disabled for a while");
    }

    @Test
    void aTargetWithATimeToLiveOfItsOwnNeedsTheComparison() throws Exception {
        follow();
        target.expireBy("expires");

        run("cutover", "--no-compare").endsWith(1, "may have deleted items that the source keeps");

        source.expireBy("expires");
        run("cutover", "--no-compare").endsWith(1, "has had a time to live of its own");
    }

    @Test
    void aTimeToLiveThatTheTargetGetsDuringTheWaitNeedsTheComparison() throws Exception {
        follow();
        ToolRun cutover = run("cutover", "--no-compare").says("StreamEnabled=false");

        target.expireBy("expires");
        disableTheStream();

        cutover.endsWith(
                1, "may have deleted items that the source keeps", "There was no cut-over");
    }

    @ParameterizedTest
    @CsvSource({"cutover, --timeout=6, 1", "compare, --wait=0, 4"})
    void aDifferenceThatWasSeenNeedsAnotherComparison(String finder, String flag, int exitCode)
            throws Exception {
        follow();
        target.put("early", 1);
        run(finder, flag).endsWith(exitCode, "only in the target");

        run("cutover", "--no-compare").endsWith(1, "the tables have differed");

        run("compare", "--wait=0", "--repair", "--yes").endsWith(0);
        ToolRun cutover = run("cutover", "--no-compare").says("StreamEnabled=false");
        disableTheStream();
        cutover.endsWith(0);
    }

    @Test
    void onlyEqualTablesInTheCopysDirectionEndTheDoubt() throws Exception {
        follow().close();
        target.put("1", -1);
        runBack("compare", "--wait=0").endsWith(4, "1 different");
        run("cutover", "--no-compare").endsWith(1, "the tables have differed");

        AtomicInteger version = new AtomicInteger();
        from.on(
                "BatchGetItem",
                call -> {
                    source.put("1", version.incrementAndGet());
                    target.put("1", -version.incrementAndGet());
                    return call.pass();
                });
        run("compare", "--wait=1").endsWith(5, "still changing");
        from.pass("BatchGetItem");
        source.put("1", 0);
        target.put("1", 0);
        runBack("compare").endsWith(0);

        run("cutover", "--no-compare").endsWith(1, "the tables have differed");
    }

    /** The estimate before a comparison scans too, with one segment. */
    private static boolean isOfComparison(ApiProxy.Call scan) {
        return !scan.body().contains("\"TotalSegments\":1,");
    }

    @ParameterizedTest
    @CsvSource({"compare", "cutover"})
    void aTimeToLiveThatAFailedComparisonHasSeenIsRemembered(String command) throws Exception {
        follow();
        target.expireBy("expires");
        from.on(
                "Scan",
                call ->
                        isOfComparison(call)
                                ? ApiProxy.Answer.error(400, "AccessDeniedException")
                                : call.pass());
        run(command).endsWith(1, "the target has time to live");

        source.expireBy("expires");

        run("cutover", "--no-compare").endsWith(1, "has had a time to live of its own");
    }

    @Test
    void aTimeToLiveThatEndsDuringAComparisonIsRemembered() throws Exception {
        follow();
        target.expireBy("expires");
        AtomicBoolean isSet = new AtomicBoolean();
        from.on(
                "Scan",
                call -> {
                    if (isOfComparison(call) && !isSet.getAndSet(true)) {
                        source.expireBy("expires");
                    }
                    return call.pass();
                });
        run("compare").endsWith(0);

        run("cutover", "--no-compare").endsWith(1, "has had a time to live of its own");
    }

    @Test
    void theWayBackRemembersATimeToLiveThatOnlyTheOldTableHad() throws Exception {
        follow();
        source.expireBy("expires");
        run("cutover").endsWith(0);

        target.expireBy("expires");

        runBack("cutover", "--no-compare").endsWith(1, "has had a time to live of its own");
    }

    @Test
    void aComparisonReportsEvenIfTheFolderCannotRecordIt() throws Exception {
        follow();
        target.put("early", 1);
        Files.createDirectory(state().resolve("needs-comparison"));

        run("compare", "--wait=0").endsWith(4, "only in the target", "cannot record it");
    }

    @Test
    void aComparisonWithoutAStreamSaysWhatItCannotSee() throws Exception {
        follow();
        disableTheStreamOnceTheCutoverHasBegun();

        run("cutover").endsWith(0, "are equal", "may have gone unseen");
    }

    @Test
    void aTagThatIsLeftBeforeTheProofIsTakenBack() throws Exception {
        follow();
        ApiProxy.Answer denied = ApiProxy.Answer.error(400, "AccessDeniedException");
        to.first("UpdateTable", denied);
        to.first("UntagResource", denied);
        run("cutover").endsWith(1, "There was no cut-over", "left to the next copy");

        source.put("1", 1);
        run("copy", "--follow");
        awaitEqual();
        run("cutover").endsWith(0);
    }

    private void cutOverWithoutTheLastTag() throws Exception {
        follow();
        to.on(
                "TagResource",
                call ->
                        call.body().contains(":begun")
                                ? call.pass()
                                : ApiProxy.Answer.error(400, "AccessDeniedException"));
        run("cutover").endsWith(0, "left to the next copy");
    }

    @Test
    void aTagThatIsLeftAfterTheProofIsCompleted() throws Exception {
        cutOverWithoutTheLastTag();
        to.pass("TagResource");
        target.put("1", 1);

        run("copy", "--overwrite", elsewhere()).endsWith(1, "has begun");
        run("copy", "--follow").endsWith(1, "is the live table");
        run("copy", "--overwrite", elsewhere()).endsWith(1, "is the live table");
        assertThat(target.get("1")).isEqualTo(CopiedTable.item("1", 1));

        target.client().deleteTable(it -> it.tableName(target.name()));
        Waiters.of(target.client()).waitUntilTableNotExists(it -> it.tableName(target.name()));
        target.create("").put("restored", 1);
        run("compare", "--repair", "--yes").endsWith(1, "is the live table");
    }

    @Test
    void aRepeatedCutoverCompletesTheTagThatACopyMayNotSet() throws Exception {
        cutOverWithoutTheLastTag();
        run("copy", "--follow")
                .endsWith(1, "has succeeded", "is the live table", "'stator cutover' again");

        to.pass("TagResource");
        disableTheStream();
        run("cutover", "--no-compare").endsWith(1, "is the live table");

        run("copy", "--overwrite", elsewhere()).endsWith(1, "is the live table");
    }

    @Test
    void aCutBackThatStillSeesTheBegunTagContinuesItsMove() throws Exception {
        follow();
        run("cutover").endsWith(0);
        to.on(
                "ListTagsOfResource",
                call ->
                        new ApiProxy.Answer(
                                200, call.pass().body().replace(":1\"", ":1:begun:x\"")));
        runBack("cutover").endsWith(0);
        to.pass("ListTagsOfResource");

        run("copy", "--follow").says("caught up");
    }

    @Test
    void aCutoverWhoseTagIsRemovedIsNone() throws Exception {
        follow();
        String arn = target.describe().tableArn();
        to.on(
                "Scan",
                call -> {
                    target.client()
                            .untagResource(it -> it.resourceArn(arn).tagKeys("stator:cutover"));
                    return call.pass();
                });

        run("cutover").endsWith(1, "something has changed the tag");
    }
}
