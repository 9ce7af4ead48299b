package dev.stator.core.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.operations.streams.DescribeStreamRequest;
import dev.stator.core.operations.streams.GetShardIteratorRequest;
import dev.stator.core.triggers.FailureDestination;
import dev.stator.core.triggers.FunctionPort.Invocation;
import dev.stator.core.triggers.Mapping;
import dev.stator.core.triggers.MappingSettings;
import dev.stator.core.triggers.StoredMapping.State;
import dev.stator.core.wire.FeatureLevel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A client changes every setting of a mapping while processes die, freeze, hand it on, and miss its
 * changes. {@link DeliveryChecker} has the promises.
 */
class TriggerPropertyTest extends TriggerFixture {
    private static final String ID = "mapping";
    private static final int STEPS = 300;
    private static final int HOSTS = 3;

    private final DeliveryChecker checker = new DeliveryChecker(this, ID);
    private final List<Host> hosts = new ArrayList<>();
    private final Set<Host> unconnected = new HashSet<>();
    private Random random = new Random(0);
    private MappingSettings latest = settings.build();
    private boolean trims;

    static LongStream seeds() {
        long first = Long.getLong("stator.seed", 1);
        return LongStream.range(first, first + Long.getLong("stator.seeds", 24));
    }

    @ParameterizedTest(name = "-Dstator.seed={0} -Dstator.seeds=1")
    @MethodSource("seeds")
    void everyRecordIsSettledByTheSettingsOfItsTime(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        begin();
        for (int step = 0; step < STEPS; step++) {
            for (int left = random.nextInt(4); left > 0; left--) {
                checker.put("key" + random.nextInt(12));
            }
            if (random.nextInt(12) == 0) {
                revise(random.nextInt(5) > 0);
            }
            disturb();
            pass(random.nextInt(600) / 1_000.0);
        }

        heal();
        timesOut = () -> false;
        function = event -> answer(event, event.numbers().size(), SUCCESS);
        revise(true);
        for (int second = 0; second < 120 && !checker.unfinished().isEmpty(); second++) {
            pass(1);
        }
        assertThat(checker.unfinished()).as("two minutes after the last fault").isEmpty();
    }

    private void begin() {
        observer = checker;
        trims = random.nextInt(3) == 0;
        concurrency = any(1, 2, 8);
        memoryBytes = any(8 << 10, 64 << 10, 32 << 20);
        bytesOf = number -> number % 11 == 0 ? 3_000 : 20;
        filterSteps = any(0, 0, 400_000);
        featureLevel = any(FeatureLevel.TRIGGERS, FeatureLevel.HIGHEST, FeatureLevel.HIGHEST);
        requestMillis = () -> 1 + random.nextInt(random.nextInt(60) == 0 ? 3_000 : 20);
        answerMillis = () -> random.nextInt(random.nextInt(60) == 0 ? 3_000 : 20);
        storeMillis = () -> random.nextInt(random.nextInt(5) == 0 ? 3_000 : 20);
        timesOut = () -> random.nextInt(40) == 0;
        sendMillis = _ -> (long) random.nextInt(random.nextInt(10) == 0 ? 500 : 2);
        callMillis = _ -> (long) random.nextInt(random.nextInt(15) == 0 ? 4_000 : 50);
        function = this::process;
        settings.start = any(Mapping.StartingPosition.values());
        settings.isEnabled = random.nextBoolean();
        latest = settings.build();
        createTable(1 + random.nextInt(2));
        checker.put("key0");
        checker.revised(latest);
        create(ID);
        while (hosts.size() < HOSTS) {
            hosts.add(start());
        }
    }

    @SafeVarargs
    private <T> T any(T... values) {
        return values[random.nextInt(values.length)];
    }

    private Invocation process(Event event) {
        List<Integer> numbers = event.numbers();
        if (unconnected.contains(event.host()) || random.nextInt(20) == 0) {
            return new Invocation.NotStarted("unreachable");
        }
        int taken =
                (int)
                        numbers.stream()
                                .takeWhile(number ->
                                        random.nextInt(number % 19 == 0 ? 4 : 40)
                                                > (number % 19 == 0 ? 2 : 0))
                                .count();
        if (taken == numbers.size()) {
            return answer(event, taken, SUCCESS);
        }
        if (event.mapping().settings().reportsItemFailures() && random.nextInt(4) > 0) {
            return answer(event, taken, failed(numbers.getLast(), numbers.get(taken)));
        }
        return answer(event, 0, any(FAILURE, new Invocation.Unanswered("timed out")));
    }

    private Invocation answer(Event event, int taken, Invocation outcome) {
        checker.processed(event, taken);
        return outcome;
    }

    private void revise(boolean isEnabled) {
        State state =
                isEnabled == latest.isEnabled()
                        ? State.UPDATING
                        : isEnabled ? State.ENABLING : State.DISABLING;
        FailureDestination destination =
                any(
                        new FailureDestination.Bucket("first"),
                        new FailureDestination.Bucket("second"),
                        new FailureDestination.Queue("queue"));
        latest =
                new MappingSettings(
                        random.nextInt(4) == 0
                                ? FUNCTION + random.nextInt(2)
                                : latest.functionName(),
                        isEnabled,
                        any(1, 3, 10, 100),
                        any(0, 0, 1, 4),
                        any(1, 1, 2, 3, 10),
                        any(MappingSettings.UNLIMITED, MappingSettings.UNLIMITED, 3, 12),
                        any(MappingSettings.UNLIMITED, 0, 1, 2),
                        random.nextBoolean(),
                        random.nextBoolean(),
                        Stream.of(any("", "", "odd", "even"))
                                .filter(pattern -> !pattern.isEmpty())
                                .toList(),
                        Optional.of(destination).filter(_ -> random.nextInt(4) > 0),
                        random.nextBoolean());
        checker.revised(latest);
        update(ID, latest, state);
    }

    private void disturb() {
        Host other = hosts.get(random.nextInt(HOSTS));
        Host holder =
                hosts.stream()
                        .filter(host -> !host.consumer.status().isEmpty())
                        .findFirst()
                        .orElse(other);
        switch (random.nextInt(240)) {
            case 0 -> replace(holder).isAlive = false;
            case 1, 2, 3, 4, 5, 6 -> replace(holder).stop();
            case 7 -> holder.freeze(true);
            case 8 -> holder.isCutOff = true;
            case 9, 10 -> unconnected.add(holder);
            case 11, 12 -> holder.reachesBucket = false;
            case 13 -> other.knowsFunctions = false;
            case 14, 15, 16, 17, 18, 19, 20, 21 -> other.misses = TriggerFixture::listsMappings;
            case 22 ->
                    other.misses =
                            request ->
                                    request instanceof GetShardIteratorRequest
                                            || request instanceof DescribeStreamRequest;
            case 23, 24, 25 -> cluster.streams.endShards(TABLE);
            case 26, 27, 28, 29, 30, 31, 32, 33 -> cluster.streams.noteShards(TABLE);
            case 34, 35 -> {
                if (trims) {
                    checker.trimIfStarted();
                }
            }
            case 36 -> featureLevel = FeatureLevel.HIGHEST;
            case 37, 38, 39, 40, 41, 42 -> heal();
            default -> {}
        }
    }

    /** Starts a successor, and returns the given process, which is to end. */
    private Host replace(Host host) {
        hosts.set(hosts.indexOf(host), start());
        heal(host);
        return host;
    }

    private void heal() {
        hosts.forEach(this::heal);
        cluster.streams.noteShards(TABLE);
    }

    private void heal(Host host) {
        host.freeze(false);
        host.isCutOff = false;
        host.reachesBucket = true;
        host.knowsFunctions = true;
        host.misses = _ -> false;
        unconnected.remove(host);
    }
}
