package dev.stator.consumers.triggers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.router.consumertable.Mapping.StartingPosition;
import dev.stator.router.consumertable.StoredMapping.State;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.streams.StreamPositions;
import dev.stator.router.operations.tables.DeleteTableRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each test stalls one step of a mapping's change or lease transfer, and shows that the next one
 * waits.
 */
class TriggerOrderTest extends TriggerFixture {
    private static final String ID = "mapping";

    private State state() {
        return find(ID).orElseThrow().state();
    }

    private Host begin() {
        createTable(1);
        create(ID);
        Host host = start();
        pass(0.5);
        return host;
    }

    @Test
    void aSuccessorThatHasMissedAnUpdateWaitsUntilItHasReadIt() {
        settings.passesOddOnly = true;
        Host first = begin();
        Host second = start();
        pass(2);
        second.misses = TriggerFixture::listsMappings;
        settings.passesOddOnly = false;
        update(ID, State.UPDATING);
        pass(2);
        assertThat(state()).isEqualTo(State.ENABLED);
        first.stop();
        pass(3);
        put(4);
        pass(3);
        assertThat(second.consumer.status()).hasSize(1);
        assertThat(events).isEmpty();

        second.misses = _ -> false;
        pass(3);
        assertThat(received()).isEqualTo(range(1, 4));
    }

    @Test
    void aNewFunctionWaitsForTheProcessThatStillCallsTheOldOne() {
        Host first = begin();
        start();
        first.misses = TriggerFixture::listsMappings;
        settings.function = "another";
        update(ID, State.UPDATING);
        pass(12);
        put(2);
        pass(2);
        assertThat(state()).isEqualTo(State.UPDATING);

        first.misses = _ -> false;
        pass(4);
        put(2);
        pass(1);
        assertThat(events)
                .map(event -> event.mapping().settings().functionName() + event.numbers())
                .containsExactly("function[1, 2]", "another[3, 4]");
    }

    @Test
    void anUpdateIsConfirmedOnlyAfterTheRunningCall() {
        callMillis = _ -> 5_000L;
        begin();
        put(1);
        pass(0.5);
        settings.isEnabled = false;
        update(ID, State.DISABLING);
        pass(4);
        assertThat(state()).isEqualTo(State.DISABLING);

        pass(2);
        assertThat(state()).isEqualTo(State.DISABLED);
        assertThat(find(ID).orElseThrow().progress().delivered()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void nothingIsSavedOrConfirmedBeforeEachPartitionHasItsStart(StartingPosition position) {
        settings.start = position;
        createTable(2);
        put(10);
        long group = cluster.descriptor(TABLE).partitions().getLast().groupId();
        fails =
                request ->
                        request instanceof GetShardIteratorRequest get
                                && StreamPositions.shardName(get.shardId()).groupId() == group;
        create(ID);
        Host first = start();
        pass(3);
        assertThat(state()).isEqualTo(State.CREATING);

        first.stop();
        pass(1);
        fails = _ -> false;
        start();
        pass(2);
        assertThat(state()).isEqualTo(State.ENABLED);
        put(10);
        pass(1);
        assertThat(received())
                .containsExactlyInAnyOrderElementsOf(
                        range(position == StartingPosition.LATEST ? 11 : 1, 20));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failuresBeforeAnUpdateUseUpNoRetryAfterIt(boolean changesProcess) {
        function = _ -> FAILURE;
        Host first = begin();
        put(1);
        pass(3);
        if (changesProcess) {
            first.stop();
            pass(1);
            start();
        }
        settings.retries = 2;
        update(ID, State.UPDATING);
        pass(5);

        assertThat(givenUp()).containsExactly(1);
        assertThat(events).filteredOn(event -> event.mapping().revision() == 2).hasSize(3);
    }

    @Test
    void theTrimmedRestOfADisabledStreamIsCountedBeforeTheMappingEnds() {
        begin().isAlive = false;
        put(5);
        cluster.end(new DeleteTableRequest(TABLE));
        cluster.streams.trim();
        start();
        pass(12);

        assertThat(state()).isEqualTo(State.DISABLED);
        assertThat(find(ID).orElseThrow().progress().trimmed()).isBetween(5L, 6L);
    }

    @Test
    void aRecordThatBecomesTooOldWhileItAwaitsItsTurnGoesToTheDestination() {
        settings.ageSeconds = 60;
        settings.queueCount = 10;
        callMillis = event -> event.numbers().contains(1) ? 70_000L : 5L;
        begin();
        put(1);
        pass(1);
        put(10);
        pass(75);

        assertThat(received()).containsExactly(1);
        assertThat(givenUp()).containsExactlyInAnyOrderElementsOf(range(2, 11));
    }

    /** Nothing else wakes the other shard: its queue is full, or has released its memory. */
    @ParameterizedTest
    @ValueSource(ints = {100, 20_000})
    void aBacklogThatBecomesTooOldDuringAnotherShardsCallGoesToTheDestination(int bytes) {
        settings.ageSeconds = 60;
        memoryBytes = 1 << 20;
        recordBytes = bytes;
        callMillis = event -> event.numbers().contains(1) ? 70_000L : 5L;
        createTable(2);
        create(ID);
        start();
        put(1);
        pass(3);
        put(300);
        pass(75);

        assertThat(received()).containsExactly(1);
        assertThat(givenUp()).containsExactlyInAnyOrderElementsOf(range(2, 301));
    }

    @Test
    void aTurnThatIsKeptWhileRecordsAreReadAgainEndsWithinTheLease() {
        memoryBytes = 1 << 20;
        recordBytes = 20_000;
        callMillis = _ -> events.size() == 1 ? 10_000L : 5L;
        createTable(2);
        create(ID);
        Host first = start();
        observer =
                new Observer() {
                    @Override
                    public void ended(Event event) {
                        if (events.size() == 1) {
                            first.after(0, () -> first.freeze(true));
                        }
                    }
                };
        put(1);
        pass(3);
        range(2, 301).forEach(_ -> put("k1")); // This key is in the other shard.
        pass(10);
        start();
        pass(20);
        assertThat(received()).containsAll(range(1, 301));
        events.clear();

        first.freeze(false);
        pass(1);

        assertThat(events).isEmpty();
    }

    @Test
    void aProcessThatNeverOpensAShardPassesItsRetriesOn() {
        settings.retries = 2;
        function = _ -> FAILURE;
        callMillis = _ -> 5_000L;
        createTable(1);
        create(ID);
        put(1);
        Host first = start();
        pass(8);
        first.stop();
        pass(5);
        Host second = start();
        second.misses = request -> request instanceof DescribeStreamRequest;
        pass(5);
        assertThat(second.consumer.status()).hasSize(1);
        assertThat(events).hasSize(2);

        second.stop();
        start();
        pass(30);

        assertThat(received()).containsExactly(1, 1, 1);
        assertThat(givenUp()).containsExactly(1);
    }

    @Test
    void aLowerParallelizationFactorHoldsOnceTheQueuesHaveMet() {
        settings.queueCount = 4;
        settings.batchSize = 1;
        concurrency = 4;
        callMillis = event -> 50L + event.numbers().getFirst() % 3 * 50L;
        begin();
        put(60);
        pass(0.3);
        settings.queueCount = 1;
        update(ID, State.UPDATING);
        pass(8);
        put(20);
        pass(3);

        assertThat(received()).hasSize(80).endsWith(range(61, 80).toArray(Integer[]::new));
    }
}
