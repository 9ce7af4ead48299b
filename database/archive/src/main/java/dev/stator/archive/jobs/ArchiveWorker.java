package dev.stator.archive.jobs;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules restores, exports and imports within bounded memory. It decides which job takes a step,
 * and an executor runs the steps, so a job that blocks in its object store delays no other.
 *
 * <p>A job's run is first opened, then waits for a slot, and then takes steps. It holds memory only
 * while it has a slot. A job whose bucket does not answer fails to open, and so takes none. If
 * slots are short, the jobs take turns, and one that is stuck loses its slot. It resumes from its
 * checkpoint.
 *
 * <p>Each kind of job has its own slots, and no account ever holds all of them.
 *
 * <p>Auto-admin calls {@link #assign} and {@link #reports}. Another thread calls {@link #step}.
 */
public final class ArchiveWorker implements JobWorker {
    /** How long a job keeps a slot that another one needs. */
    static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How many reads of single items may wait. */
    static final int LOOKUPS_MAX = 16;

    /** Runs are opened one after the other, unless one takes longer than this. */
    static final long OPENING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * How many jobs run at once.
     *
     * @param executor runs each step without waiting for another one, and then wakes the worker
     * @param slots for each kind of job; at least two
     */
    public record Concurrency(Executor executor, int slots) {
        /** Runs all steps within {@link ArchiveWorker#step}. */
        public static final Concurrency NONE = new Concurrency(Runnable::run, 2);
    }

    private record Turn(AssignedJob job, long beganNanos) {}

    private record Lookup(
            RestorePoint restorePoint, PlacementKey key, AtomicReference<Optional<Found>> found) {}

    private final BlockingQueue<Lookup> lookups = new ArrayBlockingQueue<>(LOOKUPS_MAX);
    private final ItemSource source;
    private final JobRun.Opener others;
    private final JobRun.Context context;
    private final Concurrency concurrency;

    /** The jobs that have slots. */
    private final List<Turn> turns = new CopyOnWriteArrayList<>();

    /** The number of each account's latest turn. The account with the lowest gets the next one. */
    private final Map<String, Long> lastTurns = new TreeMap<>();

    private long turnsBegun;

    private volatile List<AssignedJob> jobs = List.of();
    private volatile boolean isLookingUp;
    private @Nullable Turn opening;

    /**
     * Creates a worker without jobs.
     *
     * @param others opens all tasks except {@link JobOrder.Load}
     */
    public ArchiveWorker(
            ItemSource source,
            JobRun.Opener others,
            JobRun.Context context,
            Concurrency concurrency) {
        this.concurrency = concurrency;
        this.source = source;
        this.others = others;
        this.context = context;
    }

    @Override
    public void assign(List<JobOrder> orders) {
        jobs = orders.stream().map(this::assigned).toList();
        context.wake().run();
    }

    private AssignedJob assigned(JobOrder order) {
        for (AssignedJob job : jobs) {
            if (job.order().id() == order.id() && job.order().task().equals(order.task())) {
                job.apply(order);
                return job;
            }
        }
        return new AssignedJob(order, this::open, context);
    }

    @Override
    public List<Report> reports() {
        return jobs.stream().map(this::reportOf).toList();
    }

    /**
     * Returns a job's report. A job also counts as waiting while waiting jobs hold all slots that
     * it could get.
     */
    private Report reportOf(AssignedJob job) {
        Report own = job.report();
        if (own.state() != State.RUNNING
                || !job.isOpen()
                || turns.stream().anyMatch(turn -> turn.job().equals(job))
                || hasFreeSlot(job, holder -> holder.report().state() == State.WAITING)) {
            return own;
        }
        return new Report(
                own.id(), State.WAITING, own.progress(), "the jobs before it are waiting");
    }

    @Override
    public Supplier<Optional<Found>> find(RestorePoint restorePoint, PlacementKey key) {
        Lookup lookup = new Lookup(restorePoint, key, new AtomicReference<>(Optional.empty()));
        if (!lookups.offer(lookup)) {
            return () -> Optional.of(new Found(Optional.empty(), "too many reads are waiting"));
        }
        context.wake().run();
        return lookup.found()::get;
    }

    private Found read(Lookup lookup) {
        try {
            ItemSource.Entry entry =
                    source.open(
                                    lookup.restorePoint(),
                                    new KeyRange(lookup.key(), lookup.key().next()))
                            .next();
            return new Found(Optional.ofNullable(entry).map(found -> found.item().item()), "");
        } catch (IOException | MalformedEncodingException e) {
            return new Found(Optional.empty(), AssignedJob.reasonOf(e));
        }
    }

    /** Begins the steps that are due, and returns the milliseconds until the next call is due. */
    public long step() {
        long waitNanos = beginLookup() ? 0 : IDLE_NANOS;
        List<AssignedJob> present = jobs;
        for (Turn turn : List.copyOf(turns)) {
            AssignedJob job = turn.job();
            if (!job.isBusy() && (!job.isOpen() || !present.contains(job))) {
                job.close();
                turns.remove(turn);
            }
        }
        long nowNanos = context.clock().getAsLong();
        List<AssignedJob> due = new ArrayList<>();
        for (AssignedJob job : present) {
            // Auto-admin does not count the attempt of a job behind waiting ones until it has a
            // slot.
            boolean mayBeDue = job.isReady() || (!job.isBusy() && job.isOpen());
            long dueInNanos = mayBeDue ? job.dueInNanos(nowNanos) : IDLE_NANOS;
            if (dueInNanos <= 0) {
                due.add(job);
            } else {
                waitNanos = Math.min(waitNanos, dueInNanos);
            }
        }
        List<Turn> running = turns.stream().filter(turn -> due.contains(turn.job())).toList();
        running.forEach(turn -> due.remove(turn.job()));
        due.sort(
                Comparator.comparingLong((AssignedJob job) ->
                                lastTurns.getOrDefault(job.order().accountId(), 0L))
                        .thenComparing(AssignedJob::isStalled)
                        .thenComparingLong(job -> job.dueInNanos(nowNanos)));
        List<AssignedJob> queued = new ArrayList<>();
        for (AssignedJob job : due) {
            if (!job.isOpen() || hasFreeSlot(job, _ -> true)) {
                waitNanos = Math.min(waitNanos, admit(job, nowNanos));
            } else {
                queued.add(job);
                waitNanos = Math.min(waitNanos, AssignedJob.UNRESPONSIVE_NANOS);
            }
        }
        for (Turn turn : turns) {
            AssignedJob job = turn.job();
            List<AssignedJob> contenders =
                    queued.stream().filter(contender -> needsSlotOf(contender, job)).toList();
            boolean isOver = nowNanos - turn.beganNanos() >= TURN_NANOS && !contenders.isEmpty();
            // Stalled jobs abort only hung calls: with a slow store, none of them would ever get
            // an answer.
            if ((isOver && !job.isBusy())
                    || !contenders.stream().allMatch(AssignedJob::isStalled)) {
                job.closeIfStuck();
            } else if (!contenders.isEmpty()) {
                job.abortIfHung();
            }
            if (running.contains(turn) && job.isOpen() && job.isReady()) {
                concurrency.executor().execute(job.nextStep(isOver));
                waitNanos = 0;
            }
            waitNanos = job.isOpen() ? waitNanos : 0;
        }
        return Math.ceilDiv(waitNanos, TimeUnit.MILLISECONDS.toNanos(1));
    }

    private boolean needsSlotOf(AssignedJob contender, AssignedJob holder) {
        return !hasFreeSlot(contender, AssignedJob::keepsRun)
                && hasFreeSlot(contender, job -> job.keepsRun() && !job.equals(holder));
    }

    private boolean beginLookup() {
        Lookup lookup = isLookingUp ? null : lookups.poll();
        if (lookup != null) {
            isLookingUp = true;
            concurrency
                    .executor()
                    .execute(() -> {
                        lookup.found().set(Optional.of(read(lookup)));
                        isLookingUp = false;
                    });
        }
        return lookup != null;
    }

    /**
     * Opens the job's run, or gives an open one a slot. Returns how long the job must wait for
     * that.
     */
    private long admit(AssignedJob job, long nowNanos) {
        if (job.isOpen()) {
            turns.add(new Turn(job, nowNanos));
            lastTurns.put(job.order().accountId(), ++turnsBegun);
            lastTurns
                    .keySet()
                    .retainAll(jobs.stream().map(each -> each.order().accountId()).toList());
        } else if (opening != null
                && opening.job().isBusy()
                && nowNanos - opening.beganNanos() < OPENING_NANOS) {
            return OPENING_NANOS - (nowNanos - opening.beganNanos());
        } else {
            opening = new Turn(job, nowNanos);
        }
        if (job.isReady()) {
            concurrency.executor().execute(job.nextStep(false));
        }
        return 0;
    }

    /** Returns whether the job could have a slot if only these jobs kept theirs. */
    private boolean hasFreeSlot(AssignedJob job, Predicate<AssignedJob> keeps) {
        int taken = 0;
        int own = 0;
        for (Turn turn : turns) {
            AssignedJob holder = turn.job();
            if (holder.order().task().getClass() == job.order().task().getClass()
                    && keeps.test(holder)) {
                taken++;
                own += holder.order().accountId().equals(job.order().accountId()) ? 1 : 0;
            }
        }
        return taken < concurrency.slots() && own < concurrency.slots() - 1;
    }

    private JobRun open(JobOrder.Task task, JobScope scope, JobProgress from, JobRun.Context own)
            throws IOException {
        if (!(task instanceof JobOrder.Load(RestorePoint restorePoint, TableId target))) {
            return others.open(task, scope, from, own);
        }
        if (scope instanceof JobScope.Dividing bounds) {
            return Division.ofKeys(source, restorePoint, KeyRange.ALL, bounds);
        }
        return new Loader(
                own,
                target,
                new CursorFeed(
                        ResumingCursor.of(source, restorePoint, CursorFeed.rest(scope, from)),
                        from));
    }
}
