package dev.stator.router.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.replication.Invariants;
import dev.stator.router.metering.RequestOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Routers with the real {@link WaitingRequests} on virtual time. Behind them one processor serves
 * the work of all requests in order, in three steps each, and a request has 5 s.
 */
final class LoadModel {
    private static final double DEADLINE = 5;
    private static final double LONG_TIMEOUT = 60;
    private static final int STEPS = 3;

    /** The processor takes so many times the estimated cost. */
    private static final int SLOWDOWN = 5;

    enum End {
        SERVED,
        REFUSED,
        UNKNOWN,
        GIVEN_UP
    }

    record Result(End end, double sent, double ended) {}

    private record Event(double at, long order, Runnable task) implements Comparable<Event> {
        /** With a chain of comparators, the tests would take twice the time. */
        @Override
        public int compareTo(Event other) {
            if (at == other.at) {
                return Long.compare(order, other.order);
            }
            return at < other.at ? -1 : 1;
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final List<WaitingRequests<Request>> routers = new ArrayList<>();
    private final SplittableRandom random;
    private final boolean seesProcessor;
    private double now;
    private double utilization;
    private double freeAt;
    private long order;

    /**
     * @param seesProcessor false for routers on machines of their own
     */
    LoadModel(int routerCount, boolean seesProcessor, long seed) {
        this.seesProcessor = seesProcessor;
        random = new SplittableRandom(seed);
        for (int i = 0; i < routerCount; i++) {
            routers.add(new WaitingRequests<>(request -> request.tell(End.REFUSED)));
        }
    }

    /** Clients whose requests need the processor for {@code work} seconds. */
    final class Clients {
        private final double work;
        private final List<Result> results = new ArrayList<>();
        private RequestKind kind = RequestKind.of(Operation.BATCH_WRITE_ITEM, 1_000, () -> 0);
        private long account;
        private double nature = 0.005;
        private double timeout = LONG_TIMEOUT;

        private Clients(double work) {
            this.work = work;
        }

        /** Each request takes this time besides, however many there are. */
        Clients slowBy(double seconds) {
            nature = seconds;
            return this;
        }

        Clients givingUpAfter(double seconds) {
            timeout = seconds;
            return this;
        }

        Clients ofAccount(long number) {
            account = number;
            return this;
        }

        Clients sending(Operation operation, int bodyBytes) {
            kind = RequestKind.of(operation, bodyBytes, () -> 0);
            return this;
        }

        Clients atRate(double perSecond, double from, double to) {
            for (double time = from; time < to; time += random.nextExponential() / perSecond) {
                burst(1, time);
            }
            return this;
        }

        Clients burst(int count, double time) {
            for (int i = 0; i < count; i++) {
                at(time, () -> new Request(this, () -> {}).send());
            }
            return this;
        }

        /** Each client sends its next request as soon as the last one has ended. */
        Clients looping(int count, double from, double to) {
            for (int i = 0; i < count; i++) {
                int client = i;
                at(from + random.nextDouble(0.1), () -> loop(client, to));
            }
            return this;
        }

        private void loop(int client, double to) {
            if (now < to) {
                new Request(this, () -> loop(client, to)).send(client);
            }
        }

        long count(End end) {
            return count(end, 0, Double.MAX_VALUE);
        }

        long count(End end, double from, double to) {
            return results.stream()
                    .filter(each -> each.end == end && each.ended >= from && each.ended < to)
                    .count();
        }

        Set<End> ends() {
            return results.stream().map(Result::end).collect(Collectors.toSet());
        }

        double medianSeconds() {
            return results.stream()
                    .mapToDouble(each -> each.ended - each.sent)
                    .sorted()
                    .toArray()[results.size() / 2];
        }
    }

    private final class Request {
        private final Clients clients;
        private final Runnable then;
        private final double sent = now;
        private boolean isAnswered;

        Request(Clients clients, Runnable then) {
            this.clients = clients;
            this.then = then;
        }

        void send() {
            send(random.nextInt(routers.size()));
        }

        void send(int client) {
            var permit =
                    routers.get(client % routers.size())
                            .arrive(this, clients.account, clients.kind, nanos());
            permit.await();
            if (clients.timeout < LONG_TIMEOUT) {
                at(
                        now + clients.timeout,
                        () -> {
                            tell(End.GIVEN_UP);
                            permit.giveUp(nanos());
                        });
            }
        }

        void begin(WaitingRequests<Request>.Permit permit) {
            Invariants.check(!isAnswered, "a request is begun that was refused or given up");
            permit.chargeStartTime(1_000);
            permit.charge((long) (clients.work * 1e9 / SLOWDOWN));
            at(
                    now + DEADLINE,
                    () -> {
                        permit.end(RequestOutcome.FAILED, nanos());
                        tell(End.UNKNOWN);
                    });
            step(permit, STEPS);
        }

        private void step(WaitingRequests<Request>.Permit permit, int left) {
            if (left == 0) {
                permit.end(RequestOutcome.SUCCESS, nanos());
                tell(End.SERVED);
            } else {
                freeAt = Math.max(freeAt, now) + clients.work / STEPS * random.nextDouble(0.5, 1.5);
                at(
                        freeAt + clients.nature / STEPS * random.nextDouble(0.7, 1.3),
                        () -> step(permit, left - 1));
            }
        }

        void tell(End end) {
            if (!isAnswered) {
                isAnswered = true;
                clients.results.add(new Result(end, sent, now));
                at(now, then);
            }
        }
    }

    Clients clients(double workSeconds) {
        return new Clients(workSeconds);
    }

    /** The processor does nothing for a while. */
    void pause(double from, double seconds) {
        at(from, () -> freeAt = Math.max(freeAt, now) + seconds);
    }

    void at(double time, Runnable task) {
        events.add(new Event(time, order++, task));
    }

    boolean isOverloaded() {
        return routers.stream().anyMatch(WaitingRequests::isOverloaded);
    }

    private long nanos() {
        return (long) (now * 1e9);
    }

    private void tick() {
        utilization += ((freeAt > now ? 1 : 0) - utilization) / 2;
        routers.forEach(router -> router.onTick(nanos(), seesProcessor && utilization > 0.9));
        if (!events.isEmpty()) {
            at(now + WaitingRequests.TICK_MILLIS / 1e3, this::tick);
        }
    }

    /** Runs until all requests have ended. */
    void run() {
        at(now, this::tick);
        for (Event event = events.poll(); event != null; event = events.poll()) {
            now = event.at;
            event.task.run();
            for (var router : routers) {
                for (var permit = router.next(nanos());
                        permit != null;
                        permit = router.next(nanos())) {
                    permit.request().begin(permit);
                }
            }
        }
        routers.forEach(router ->
                assertThat(router.status())
                        .allMatch(each -> each.inFlight() + each.waiting() == 0));
    }
}
