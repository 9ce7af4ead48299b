package dev.stator.consumers.triggers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.consumers.triggers.FunctionPort.Invocation;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.consumertable.MappingProgress;
import dev.stator.router.operations.FakeCluster;
import dev.stator.router.operations.items.UpdateItemRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Functions that move between processes, because one cannot reach them or another has started. */
class TriggerLeaseTransferTest extends TriggerFixture {
    private static final String ID = "mapping";
    private static final Invocation UNREACHABLE = new Invocation.NotStarted("unreachable");

    private final List<Host> hosts = new ArrayList<>();
    private final List<Integer> processed = new ArrayList<>();
    private Predicate<Host> reaches = _ -> true;

    /** Starts three processes, and returns the first, which runs the mapping. */
    private Host begin() {
        function =
                event -> {
                    if (!reaches.test(event.host())) {
                        return UNREACHABLE;
                    }
                    processed.addAll(event.numbers());
                    return SUCCESS;
                };
        createTable(1);
        create(ID);
        for (int i = 0; i < 3; i++) {
            hosts.add(start());
            pass(0.3);
        }
        pass(2);
        return hosts.getFirst();
    }

    private MappingProgress progress() {
        return find(ID).orElseThrow().progress();
    }

    private List<MappingStatus> statuses() {
        return hosts.stream().flatMap(host -> host.consumer.status().stream()).toList();
    }

    @Test
    void anotherProcessTriesWithinSecondsAndNothingIsRepeatedOrGivenUp() {
        settings.retries = 0;
        settings.batchSize = 2;
        Host first = begin();
        put(3);
        pass(0.1);
        reaches = host -> !host.equals(first);
        put(5);
        pass(2);
        assertThat(progress().lastResult())
                .isEqualTo("PROBLEM: Function cannot be invoked from node run1: unreachable");

        pass(4);

        assertThat(processed).isEqualTo(range(1, 8));
        assertThat(progress().lastResult()).isEqualTo("OK");
        assertThat(bucket).isEmpty();
    }

    @Test
    void theOnlyProcessThatReachesTheFunctionGetsItAlsoPastOneThatDoesNotListIt() {
        begin();
        hosts.get(1).knowsFunctions = false;
        hosts.add(start());
        reaches = hosts.getLast()::equals;
        put(2);

        pass(25);

        assertThat(processed).isEqualTo(range(1, 2));
    }

    @Test
    void aCallThatCannotConnectForSecondsIsTheLastOfItsProcess() {
        Host first = begin();
        reaches = host -> !host.equals(first);
        callMillis = event -> event.host().equals(first) ? 5_000L : 5L;
        put(1);

        pass(12);

        assertThat(processed).containsExactly(1);
        assertThat(events.stream().filter(event -> event.host().equals(first))).hasSizeLessThan(3);
    }

    @Test
    void aFunctionThatIsDownForAllCostsLittleFallsBehindAndResumesPromptly() {
        begin();
        reaches = _ -> false;
        put(1);
        pass(300);
        events.clear();

        pass(300);

        assertThat(events).hasSizeBetween(50, 100);
        assertThat(events.stream().map(Event::host).distinct()).hasSize(3);
        assertThat(statuses()).singleElement().matches(it -> it.oldestAgeMillis() >= 600_000);
        reaches = _ -> true;
        pass(5.5);
        assertThat(processed).containsExactly(1);
    }

    @Test
    void retriesAreCountedAcrossProcesses() {
        settings.retries = 3;
        settings.bisects = true;
        begin();
        // Each call that starts kills the function, which takes twenty seconds to come back.
        long[] upAtMillis = {0};
        List<Event> started = new ArrayList<>();
        function =
                event -> {
                    if (cluster.nowMillis < upAtMillis[0]) {
                        return UNREACHABLE;
                    }
                    started.add(event);
                    upAtMillis[0] = event.numbers().contains(1) ? cluster.nowMillis + 20_000 : 0;
                    return event.numbers().contains(1) ? FAILURE : SUCCESS;
                };
        put(2);

        pass(130);

        assertThat(givenUp()).containsExactly(1);
        assertThat(started)
                .map(Event::numbers)
                .map(List::toString)
                .containsExactly("[1, 2]", "[1]", "[1]", "[1]", "[1]", "[2]");
        assertThat(started.stream().map(Event::host).distinct()).hasSize(3);
    }

    @Test
    void anotherProcessWritesTheFailureDestinationWithoutCallingAgain() {
        settings.retries = 1;
        begin().reachesBucket = false;
        function = _ -> FAILURE;
        put(1);
        pass(2);
        assertThat(progress().lastResult()).contains("cannot be written from node run1");

        pass(6);

        assertThat(givenUp()).containsExactly(1);
        assertThat(events).hasSize(2);
    }

    @Test
    void aProcessThatListsTheFunctionForOnlyOneOfTwoAccountsHandsItOn() {
        Host first = begin();
        first.lists = FakeCluster.ACCOUNT::equals;
        settings.account = "222222222222";
        create("other");
        put(1);

        pass(10);

        assertThat(events).map(event -> event.mapping().uuid()).containsExactly(ID, "other");
    }

    @Test
    void aFunctionWithAStalledCallStays() {
        concurrency = 2;
        settings.queueCount = 10;
        Host first = begin();
        callMillis = event -> event.numbers().contains(1) ? 60_000L : 5L;
        put(1);
        pass(11);
        reaches = _ -> false;
        put(10);
        pass(10);

        reaches = _ -> true;
        pass(6);

        assertThat(processed).hasSizeGreaterThan(5);
        assertThat(events).map(Event::host).containsOnly(first);
    }

    @Test
    void callsThatTimeOutOnOneProcessMoveTheFunctionAndKeepTheirRetries() {
        settings.retries = 1;
        Host first = begin();
        function =
                event ->
                        event.host().equals(first)
                                ? new Invocation.Unanswered("timed out")
                                : FAILURE;
        callMillis = event -> event.host().equals(first) ? 60_000L : 5L;
        put(1);

        pass(65);

        assertThat(events).map(event -> event.host().equals(first)).containsExactly(true, false);
        assertThat(progress().givenUp()).isOne();
    }

    @Test
    void aCallThatStallsWhileItsFunctionLeavesHoldsUpNoOtherMapping() {
        concurrency = 2;
        begin();
        function = event -> event.mapping().uuid().equals(ID) ? SUCCESS : UNREACHABLE;
        callMillis = event -> event.mapping().uuid().equals(ID) ? 900_000L : 5L;
        put(1);
        pass(0.5);
        createTableAgain();
        create("other");
        put(1);
        pass(7);
        function = _ -> SUCCESS;

        pass(15);

        assertThat(find("other").orElseThrow().progress().delivered()).isEqualTo(21);
    }

    @Test
    void aCallThatStallsWhileItsFunctionLeavesHoldsUpNoOtherQueue() {
        concurrency = 2;
        settings.queueCount = 10;
        begin();
        callMillis = event -> event.numbers().contains(1) ? 900_000L : 5L;
        put(1);
        pass(0.5);
        reaches = _ -> false;
        put(10);
        pass(7);
        reaches = _ -> true;

        pass(15);

        assertThat(processed).hasSizeGreaterThan(5);
    }

    @Test
    void aFunctionWhoseCallsAreAllSlowStillMoves() {
        concurrency = 2;
        settings.batchSize = 1;
        settings.retries = 0;
        begin().reachesBucket = false;
        function = event -> event.mapping().uuid().equals(ID) ? SUCCESS : FAILURE;
        callMillis = event -> event.mapping().uuid().equals(ID) ? 15_000L : 5L;
        put(20);
        createTableAgain();
        create("other");

        pass(60);

        assertThat(find("other").orElseThrow().progress().givenUp()).isEqualTo(20);
    }

    @Test
    void aBatchThatHangsEverywhereMovesNoFunctionThatAnswersOthers() {
        concurrency = 2;
        settings.queueCount = 10;
        Host first = begin();
        function =
                event ->
                        event.numbers().contains(1)
                                ? new Invocation.Unanswered("timed out")
                                : SUCCESS;
        callMillis = event -> event.numbers().contains(1) ? 30_000L : 5L;

        for (int second = 0; second < 100; second++) {
            put(1);
            pass(1);
        }

        assertThat(events).map(Event::host).containsOnly(first);
    }

    @Test
    void aProcessWhoseCallsHangStartsNoneAfterTheFirstHasTimedOut() {
        concurrency = 1;
        settings.queueCount = 10;
        Host first = begin();
        function =
                event ->
                        event.host().equals(first)
                                ? new Invocation.Unanswered("timed out")
                                : SUCCESS;
        callMillis = event -> event.host().equals(first) ? 60_000L : 5L;
        put(10);

        pass(65);

        assertThat(events).filteredOn(event -> event.host().equals(first)).hasSize(1);
        assertThat(progress().delivered()).isEqualTo(10);
    }

    @Test
    void belowItsLevelNothingMovesAndNothingNewIsStored() {
        featureLevel = FeatureLevel.TRIGGER_LEASE_TRANSFERS - 1;
        Host first = begin();
        reaches = _ -> false;
        put(1);

        pass(20);

        assertThat(events).map(Event::host).containsOnly(first);
        assertThat(
                        requests.stream()
                                .filter(UpdateItemRequest.class::isInstance)
                                .map(Object::toString))
                .anyMatch(text -> text.contains("#checkpoint"))
                .noneMatch(text -> text.contains("#failures"));
    }

    @Test
    void aProcessThatStartsGetsItsShareOfTheFunctions() {
        createTable(1);
        for (int i = 0; i < 10; i++) {
            settings.function = FUNCTION + i;
            create(ID + i);
        }
        hosts.add(start());
        pass(2);

        for (int second = 0; second < 40; second++) {
            if (second == 0 || second == 20) {
                hosts.add(start());
            }
            put(1);
            pass(1);
        }

        assertThat(hosts).map(host -> host.consumer.status().size()).containsExactly(4, 4, 2);
        assertThat(received()).hasSize(400);
    }
}
