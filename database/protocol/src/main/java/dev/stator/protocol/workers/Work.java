package dev.stator.protocol.workers;

import dev.stator.generator.Tag;
import dev.stator.model.Bytes;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobPart;

/** What a worker is to do. A worker has at most one part of each {@link Lane}. */
public sealed interface Work {
    /** The kinds of work. */
    enum Kind {
        @Tag(0)
        SORT,
        @Tag(1)
        MERGE,
        @Tag(2)
        CHECK,
        @Tag(3)
        JOB
    }

    /**
     * The parts of one kind of the archive's work, or of one job.
     *
     * @param job zero for the archive
     */
    record Lane(Kind kind, long job) {}

    Lane lane();

    /**
     * A part of the archiver's work.
     *
     * @param order only the archiver and the worker read it
     */
    @Tag(1)
    record OfArchive(Kind kind, Bytes order) implements Work {
        @Override
        public Lane lane() {
            return new Lane(kind, 0);
        }
    }

    /** A part of a restore, an export or an import. */
    @Tag(2)
    record OfJob(JobOrder order) implements Work {
        @Override
        public Lane lane() {
            return new Lane(Kind.JOB, JobPart.jobOf(order.id()));
        }
    }
}
