package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import dev.stator.generator.Tag;
import dev.stator.model.admin.ArchiveCall.Losses;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A call that auto-admin answers. The router forwards the record as it is, and returns the record
 * of the answer, so both also have tags and a derived codec. A call states its feature level.
 *
 * <p>Each nested interface holds the calls of one feature of auto-admin.
 */
public sealed interface ControlCall<A extends ControlCall.Answer>
        extends OperatorCall<A>, ForwardedCall {
    sealed interface Answer {}

    sealed interface AboutBackups<A extends Answer> extends ControlCall<A> {}

    /**
     * Asks what is lost, in all accounts.
     *
     * @param limit the most losses that are listed; all are counted
     */
    @Tag(value = 1, since = 10)
    record ListLosses(@Default("200") int limit) implements AboutBackups<LossListing> {
        public static final int LIMIT_MAX = 200;
    }

    /**
     * Gives up a lost backup or recovery window for good. Its answer counts the losses that remain.
     */
    @Tag(value = 2, since = 10)
    record AcceptLoss(String id) implements AboutBackups<LossListing> {
        /**
         * Confirms that the clocks are now correct, so that the archive drops its restore points in
         * the future.
         */
        public static final AcceptLoss FUTURE = new AcceptLoss("future-restore-points");
    }

    /**
     * @param complete false while the archive has not been read, so that more windows may be lost
     */
    @Tag(1)
    record LossListing(@Inline Losses losses, boolean complete) implements Answer {
        public static final LossListing NONE =
                new LossListing(new Losses(0, 0, 0, List.of()), true);
    }

    /**
     * Asks whether one location has all that the cluster needs of its archive.
     *
     * @param place a directory's absolute path, or a bucket with " at " and its endpoint, if any
     * @param run a random number. Its first call begins a check, and later ones ask for the result
     */
    @Tag(value = 84, since = 11)
    record CheckArchive(String place, int run) implements ControlCall<ArchiveChecked> {}

    /**
     * @param problems the first reasons why the location is not enough
     * @param unknown the first reasons why that is not known yet
     * @param reading whether objects are being read without errors, which may take hours
     */
    @Tag(value = 84, since = 11)
    record ArchiveChecked(List<String> problems, List<String> unknown, boolean reading)
            implements Answer {
        public ArchiveChecked {
            problems = List.copyOf(problems);
            unknown = List.copyOf(unknown);
        }

        public static ArchiveChecked failed(String problem) {
            return new ArchiveChecked(List.of(problem), List.of(), false);
        }

        public boolean hasPassed() {
            return problems.isEmpty() && unknown.isEmpty();
        }
    }

    /** Asks for the warnings that do not make the cluster unhealthy. */
    @Tag(value = 160, since = 10)
    record ListRemarks() implements ControlCall<Remarks> {}

    @Tag(160)
    record Remarks(List<String> remarks) implements Answer {
        public Remarks {
            remarks = List.copyOf(remarks);
        }
    }

    /** Asks which nodes do the archive's work, and the parts of jobs. */
    @Tag(value = 85, since = 11)
    record ListWorkers() implements ControlCall<WorkerListing> {}

    /**
     * @param leader the node that assigns the parts. It does what no worker takes
     * @param workers empty where work is not divided
     * @param jobs the running jobs that are divided
     */
    @Tag(value = 85, since = 11)
    record WorkerListing(
            String leader,
            List<ListedWorker> workers,
            List<Backlog> backlog,
            List<ListedJobParts> jobs)
            implements Answer {
        public static final WorkerListing NONE =
                new WorkerListing("", List.of(), List.of(), List.of());

        public WorkerListing {
            workers = List.copyOf(workers);
            backlog = List.copyOf(backlog);
            jobs = List.copyOf(jobs);
        }
    }

    /**
     * @param doneParts how many it has finished for the present leader
     * @param fault why it has failed or lost a part, while it gets no other of that kind
     */
    record ListedWorker(
            String node, List<ListedPart> parts, long doneParts, Optional<String> fault) {
        public ListedWorker {
            parts = List.copyOf(parts);
        }
    }

    /**
     * @param kind sort, merge, check or job
     * @param seconds since it was assigned
     */
    record ListedPart(String kind, Optional<Long> job, long seconds) {}

    /** The uploads of a node that no manifest has yet. */
    record Backlog(String node, long logObjects) {}

    /**
     * @param leaderWorks whether the leader does a part itself
     */
    record ListedJobParts(long job, int parts, int doneParts, boolean leaderWorks) {}

    /** Asks for the event log of nodes and groups. */
    @Tag(value = 16, since = 4)
    record ListEvents() implements ControlCall<Events> {}

    /** The events, oldest first. */
    @Tag(value = 12, since = 4)
    record Events(List<ListedEvent> events) implements Answer {
        public Events {
            events = List.copyOf(events);
        }
    }

    record ListedEvent(Instant time, String event) {
        public ListedEvent(long atMillis, String event) {
            this(Instant.ofEpochMilli(atMillis), event);
        }

        /** Events are stored and sent as text only, and the game day looks for this one. */
        public static String ofNodeDown(String name) {
            return "node '" + name + "' is down";
        }

        public long atMillis() {
            return time.toEpochMilli();
        }
    }
}
