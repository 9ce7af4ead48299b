package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobPart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * The unfinished jobs and those that have ended recently, as one item of the system group holds
 * them.
 *
 * @param version rises with every change; zero if there is no item
 * @param jobs in the order of their identifiers
 * @param attempts by job or part, how often in a row it was begun and stored no progress; without
 *     zeros
 * @param parts of the running jobs that are divided. A job that is yet to be divided has an empty
 *     list
 */
public record JobList(
        long version,
        List<Job> jobs,
        SortedMap<Long, Integer> attempts,
        SortedMap<Long, List<JobPart>> parts) {
    public static final JobList NONE = new JobList(0, List.of(), new TreeMap<>(), new TreeMap<>());

    /** How many ended jobs are kept. */
    public static final int ENDED_MAX = 50;

    private static final AttributeValue.S KIND = new AttributeValue.S("jobs");
    private static final AttributeValue.S CLUSTER = new AttributeValue.S("cluster");
    private static final String JOBS = "Jobs";
    private static final String ATTEMPTS = "Attempts";
    private static final String PARTS = "Parts";

    public JobList {
        jobs = List.copyOf(jobs);
        attempts = Collections.unmodifiableSortedMap(new TreeMap<>(attempts));
        parts = Collections.unmodifiableSortedMap(new TreeMap<>(parts));
    }

    /**
     * @param level supplies the feature level in force
     */
    static RecordFormat<JobList> format(IntSupplier level) {
        return new RecordFormat<>(
                PlacementKey.of(KIND, CLUSTER),
                NONE,
                JobList::decode,
                (list, writeId) -> list.encode(level.getAsInt(), writeId),
                list -> SystemItems.hasVersion(list.version()));
    }

    public Optional<Job> find(long id) {
        return jobs.stream().filter(job -> job.id() == id).findFirst();
    }

    /** Returns whether the job is listed and has not ended. */
    public boolean isRunning(long id) {
        return find(id).filter(job -> !job.hasEnded()).isPresent();
    }

    /**
     * Returns the next version, with these jobs added or replaced.
     *
     * @param isNeeded selects the ended jobs whose end has not taken effect yet. Of the others,
     *     those that ended first are removed
     */
    public JobList with(List<Job> changed, Predicate<Job> isNeeded) {
        SortedMap<Long, Job> all = new TreeMap<>();
        jobs.forEach(job -> all.put(job.id(), job));
        changed.forEach(job -> all.put(job.id(), job));
        all.values().stream()
                .filter(Job::hasEnded)
                .sorted(Comparator.comparingLong(Job::endedMillis).reversed())
                .skip(ENDED_MAX)
                .filter(isNeeded.negate())
                .toList()
                .forEach(job -> all.remove(job.id()));
        SortedMap<Long, List<JobPart>> running = new TreeMap<>(parts);
        changed.stream().filter(Job::hasEnded).forEach(job -> running.remove(job.id()));
        return new JobList(version + 1, List.copyOf(all.values()), attempts, running);
    }

    public JobList withAttempts(SortedMap<Long, Integer> counts) {
        return new JobList(version, jobs, counts, parts);
    }

    public JobList withParts(SortedMap<Long, List<JobPart>> others) {
        return new JobList(version, jobs, attempts, others);
    }

    /** Returns the bytes that a part takes in the item. */
    public static Bytes encoded(JobPart part) {
        return StoredFormat.JOB_PART.encode(part);
    }

    /** Returns the bytes that a job takes in the item. */
    public static Bytes encoded(Job job) {
        return StoredFormat.JOB.encode(job);
    }

    private Item encode(int level, String writeId) {
        List<AttributeValue> encoded = new ArrayList<>();
        for (Job job : jobs) {
            encoded.add(new AttributeValue.B(encoded(job)));
        }
        AttributesBuilder item = new AttributesBuilder();
        item.put(SystemItems.PARTITION_KEY, KIND);
        item.put(SystemItems.SORT_KEY, CLUSTER);
        item.put(JOBS, new AttributeValue.L(encoded));
        StoredFormat.JOB.putVersion(item, level);
        if (!attempts.isEmpty()) {
            BinaryWriter writer = new BinaryWriter();
            writer.writeVarint(attempts.size());
            attempts.forEach((id, count) -> {
                writer.writeVarint(id);
                writer.writeByte(count);
            });
            item.put(ATTEMPTS, new AttributeValue.B(writer.toBytes()));
        }
        if (!parts.isEmpty()) {
            item.put(
                    PARTS,
                    new AttributeValue.L(
                            parts.entrySet().stream().map(JobList::encodeParts).toList()));
        }
        item.put(SystemItems.RECORD_VERSION, SystemItems.number(version));
        item.put(SystemItems.WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    /** Returns a list of the job's id and its parts. */
    private static AttributeValue encodeParts(Map.Entry<Long, List<JobPart>> job) {
        BinaryWriter id = new BinaryWriter();
        id.writeVarint(job.getKey());
        List<AttributeValue> values = new ArrayList<>(List.of(new AttributeValue.B(id.toBytes())));
        job.getValue().forEach(part -> values.add(new AttributeValue.B(encoded(part))));
        return new AttributeValue.L(values);
    }

    private static SortedMap<Long, List<JobPart>> decodeParts(Item item) {
        SortedMap<Long, List<JobPart>> parts = new TreeMap<>();
        for (AttributeValue job :
                item.get(PARTS) == null
                        ? List.<AttributeValue>of()
                        : SystemItems.list(item, PARTS)) {
            if (!(job instanceof AttributeValue.L(List<AttributeValue> values))
                    || values.isEmpty()
                    || !(values.getFirst() instanceof AttributeValue.B(Bytes id))) {
                throw new MalformedEncodingException("not the parts of a job");
            }
            parts.put(
                    new BinaryReader(id).readVarint(),
                    values.stream()
                            .skip(1)
                            .map(part -> StoredFormat.JOB_PART.decode(item, part))
                            .toList());
        }
        return parts;
    }

    private static JobList decode(Item item) {
        List<Job> jobs = new ArrayList<>();
        for (AttributeValue element : SystemItems.list(item, JOBS)) {
            jobs.add(StoredFormat.JOB.decode(item, element));
        }
        SortedMap<Long, Integer> attempts = new TreeMap<>();
        if (item.get(ATTEMPTS) instanceof AttributeValue.B(Bytes bytes)) {
            BinaryReader reader = new BinaryReader(bytes);
            for (long left = reader.readVarint(); left > 0; left--) {
                attempts.put(reader.readVarint(), reader.readByte());
            }
            reader.expectEnd();
        }
        return new JobList(
                SystemItems.number(item, SystemItems.RECORD_VERSION),
                jobs,
                attempts,
                decodeParts(item));
    }
}
