package dev.stator.storageengine.changelog;

import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.changelog.SectionWriter.Section;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storagenode.shard.port.StreamRepairPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the committed entries of a node's groups in files, for readers that follow them, such as
 * streams. Each reader has its own LSN. Only the entries that readers need are added, so a group's
 * LSNs need not be consecutive.
 *
 * <h2>Files</h2>
 *
 * Each {@link #flush} appends a section to the newest file: the new entries, in blocks of one group
 * each, and an index of the blocks. A file that is full or old is sealed: its sections are merged,
 * by group and LSN, into an immutable file that replaces it. Old files are deleted as a whole.
 * {@link RecordFormat} and {@link EntryFormat} define the bytes, and {@link FileScan} distinguishes
 * a torn tail from damage.
 *
 * <h2>Gaps</h2>
 *
 * A reader must never miss an entry without noticing. So each block stores the LSN that its group
 * had reached before it. This reveals an expired file, a damaged block, or a snapshot that replaced
 * entries. Before a hosted group's last file is deleted, a gap marker with its last LSN is written
 * to the newest file.
 *
 * <p>The blocks cannot show that a group's newest entries are lost. The replica's checkpoint in the
 * WAL does, and the replica then calls {@link #beginAt}. Entries from other nodes fill gaps, and
 * are stored in {@link RepairedFiles}.
 *
 * <h2>Threads</h2>
 *
 * Any thread may add and read entries, but one thread adds those of a group, in order. One owner
 * calls {@link #flush}, {@link #cleanUp} and {@link #close}. After a failed write or sync, only a
 * new process may continue, since it reads the files again.
 *
 * <p>Memory holds the unflushed entries, about 100 bytes for each group, and {@value
 * BlockIndex#BLOCK_BYTES} bytes for each block. A sealed file has about one block for each 64 KiB
 * of a group's entries, and at least one for each of its groups.
 */
public final class ChangeLog implements AutoCloseable {
    /** Returned instead of an LSN if the log does not know the group. */
    public static final long NOT_HERE = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(ChangeLog.class);

    private final Disk disk;
    private final UUID node;
    private final ChangeLogOptions options;
    private final Consumer<String> onLoss;
    private final ChangeFiles files;
    private final RepairedFiles repaired;
    private final GapRepair repair;
    private final EntryBuffer buffer = new EntryBuffer();
    private final DamagedBlocks damage;
    private final AtomicLong filesOverBudget = new AtomicLong();

    // ---- State of the owner thread

    /** The files that have lost unknown blocks; see {@link #salvageIncomplete}. */
    private final List<ChangeFile> incomplete = new ArrayList<>();

    /** The file that grows, and its handle; null until there is something to write. */
    private @Nullable ChangeFile newest;

    private @Nullable DiskFile writing;
    private long lastNumber;
    private @Nullable IOException failure;

    private ChangeLog(Disk disk, UUID node, ChangeLogOptions options, Consumer<String> onLoss) {
        this.disk = disk;
        this.node = node;
        this.options = options;
        this.onLoss = onLoss;
        this.files = new ChangeFiles(disk);
        this.repaired = new RepairedFiles(files, node);
        this.damage = new DamagedBlocks(files, repaired, node, onLoss);
        this.repair = new GapRepair(this, new DeletedEntries(disk, node));
    }

    /**
     * Opens the log in its own directory, which may be empty. Everything that is found is durable
     * when this returns.
     *
     * @param node the log's node; another node's files have no valid records here
     * @param onLoss receives a message about damage or an early deletion, on any thread
     */
    public static ChangeLog open(
            Disk disk, UUID node, ChangeLogOptions options, Consumer<String> onLoss)
            throws IOException {
        ChangeLog log = new ChangeLog(disk, node, options, onLoss);
        log.load();
        return log;
    }

    /** Fails as {@link #open} does for a foreign file or another version's, and changes nothing. */
    public static void check(Disk disk) throws IOException {
        for (String name : disk.list()) {
            if (!ChangeFile.Name.isUnfinished(name) && !name.equals(DeletedEntries.FILE)) {
                try (DiskFile file = disk.open(ChangeFile.Name.parse(name).toString())) {
                    ChangeFile.checkVersion(file);
                }
            }
        }
    }

    // ---- Opening

    private void load() throws IOException {
        List<ChangeFile.Name> names = new ArrayList<>();
        for (String file : disk.list()) {
            if (ChangeFile.Name.isUnfinished(file)) {
                disk.delete(file);
            } else if (file.equals(DeletedEntries.FILE)) {
                repair.deleted().load();
            } else {
                names.add(ChangeFile.Name.parse(file));
            }
        }
        names.sort(null);
        if (!names.isEmpty()) {
            disk.syncDirectory(); // A process that was killed may have left a new name unsynced.
        }
        for (ChangeFile.Name name : names) {
            lastNumber = name.number();
            if (name.repaired()) {
                loadRepaired(name);
            }
        }
        names.removeIf(ChangeFile.Name::repaired);
        for (ChangeFile.Name name : names) {
            if (!name.sealed() && names.contains(new ChangeFile.Name(name.number(), true))) {
                deleteReplaced(name);
            } else {
                load(name, name.equals(names.getLast()));
            }
        }
        for (ChangeFile file : files.all()) {
            file.index().lastLsns().forEach(buffer::restore);
        }
    }

    private FileScan.Contents scan(ChangeFile.Name name) throws IOException {
        try (DiskFile file = disk.open(name.toString())) {
            return FileScan.scan(file, name, name.format(node));
        }
    }

    private void loadRepaired(ChangeFile.Name name) throws IOException {
        FileScan.Contents found = scan(name);
        if (found.clean()) {
            repaired.add(found.file());
        } else {
            onLoss.accept(name + " is damaged, and its changes are copied from other nodes again");
            disk.delete(name.toString());
        }
    }

    /** Deletes a file that was sealed just before a crash. */
    private void deleteReplaced(ChangeFile.Name name) throws IOException {
        FileScan.Contents open = scan(name);
        FileScan.Contents sealed = scan(new ChangeFile.Name(name.number(), true));
        if (open.clean() && sealed.clean()) {
            checkReplaces(sealed.file(), open.file());
        }
        disk.delete(name.toString());
    }

    private static void checkReplaces(ChangeFile sealed, ChangeFile file) {
        Invariants.check(
                sealed.index().lastLsns().equals(file.index().lastLsns()),
                "a sealed file has each group as far as the file that it replaces",
                sealed.name(),
                file.name());
    }

    private void load(ChangeFile.Name name, boolean isNewest) throws IOException {
        FileScan.Contents found = scan(name);
        if (found.tornBytes() > 0) {
            LOG.info("{}: cut {} bytes of an unfinished write off", name, found.tornBytes());
        }
        boolean grows = !name.sealed() && isNewest;
        if (!found.complete()) {
            onLoss.accept(name + " is damaged, and nobody knows which changes are missing");
            incomplete.add(found.file());
            files.put(found.file());
        } else if (found.clean() && (name.sealed() || grows)) {
            files.put(found.file());
            if (grows) {
                newest = found.file();
                damage.checkBlocks(found.file());
                writing = disk.open(name.toString());
            }
        } else if (found.file().index().size() == 0) {
            disk.delete(name.toString());
        } else {
            seal(found.file());
        }
    }

    /**
     * Returns whether the files account for everything that was flushed. If not, the caller must
     * call {@link #beginAt} for every group of the node, with the LSN from which it adds entries
     * again, and then {@link #salvageIncomplete}.
     */
    public boolean isComplete() {
        return incomplete.isEmpty();
    }

    /**
     * Rewrites the incomplete files with their intact blocks. These files are the only evidence of
     * the loss, so the gap markers are made durable first. It must be called before any read.
     */
    public void salvageIncomplete() throws IOException {
        flush();
        try {
            for (ChangeFile file : incomplete) {
                if (file.index().size() == 0) {
                    files.delete(file);
                } else {
                    seal(file);
                }
            }
        } catch (IOException e) {
            throw fail(e);
        }
        incomplete.clear();
    }

    // ---- Entries

    /** Adds a group's next entry, unless it was added before. */
    public void add(GroupId group, LogEntry entry, long nowMillis) {
        buffer.add(group.value(), entry, nowMillis);
    }

    /**
     * Records a gap up to an LSN, as after a snapshot. It has no effect if later entries were
     * added.
     */
    public void beginAt(GroupId group, long lsn, long nowMillis) {
        buffer.beginAt(group.value(), lsn, nowMillis);
    }

    /**
     * Declares that nobody reads a group's entries any more, because its table and streams are
     * gone. A file that has only such groups is deleted, whatever its age. A restart forgets this.
     */
    public void release(GroupId group) {
        buffer.release(group.value());
    }

    /**
     * Returns when the newest entries expire, in milliseconds since 1970, or zero if there are
     * none.
     */
    public long keptUntilMillis() {
        OptionalLong unflushed = buffer.newestMillis();
        if (unflushed.isPresent()) {
            return unflushed.getAsLong() + options.retentionMillis();
        }
        for (ChangeFile file : files.all().reversed()) {
            if (file.index().hasEntries()) {
                return Math.max(file.newestMillis(), repaired.newestMillis())
                        + options.retentionMillis();
            }
        }
        return repaired.count() == 0 ? 0 : repaired.newestMillis() + options.retentionMillis();
    }

    public StreamRepairPort repair() {
        return repair;
    }

    /** Returns the LSN of each group's last entry or gap marker. */
    public SortedMap<Long, Long> lastLsns() {
        return buffer.lastLsns();
    }

    /**
     * Reads a group's entries after {@code afterLsn} and up to {@code toLsn}, flushed or not. The
     * caller must know how far the group's entries were added.
     *
     * @return the LSN from which the read is complete. If it is above {@code afterLsn}, entries
     *     between the two may be missing. {@link #NOT_HERE} if the group is unknown: it never had
     *     an entry here, or its last ones were deleted after it left the node
     */
    public long read(GroupId group, long afterLsn, long toLsn, ChangeVisitor visitor)
            throws IOException {
        GroupReader.Range range = new GroupReader.Range(afterLsn, toLsn);
        try (GroupReader reading = new GroupReader(this, group.value(), range, visitor)) {
            return reading.run();
        }
    }

    /**
     * Reads every block from the device for its checksum, and returns the names of the damaged
     * files. Any thread may call it.
     *
     * @param shouldContinue receives the size of each block that was read; false ends the check
     */
    public SortedSet<String> check(IntPredicate shouldContinue) throws IOException {
        return damage.checkBlocks(shouldContinue);
    }

    EntryBuffer buffer() {
        return buffer;
    }

    ChangeFiles files() {
        return files;
    }

    RepairedFiles repaired() {
        return repaired;
    }

    UUID node() {
        return node;
    }

    DamagedBlocks damage() {
        return damage;
    }

    void report(String loss) {
        onLoss.accept(loss);
    }

    // ---- Writing

    /** Returns whether all added entries are durable. */
    public boolean isFlushed() {
        return buffer.isFlushed();
    }

    /** Makes all entries durable that were added before the call. */
    public void flush() throws IOException {
        flushBuffer();
        try {
            OptionalLong repairedMillis = repair.write(() -> ++lastNumber);
            if (repairedMillis.isPresent() && availableBytes() < 0) {
                deleteOld(repairedMillis.getAsLong(), _ -> true);
            }
        } catch (IOException e) {
            throw fail(e);
        }
    }

    private void flushBuffer() throws IOException {
        checkNotFailed();
        SortedMap<Long, List<ChangeLogEntry>> entries = buffer.unflushed();
        if (entries.isEmpty()) {
            return;
        }
        try {
            sealIfShortened();
            append(entries);
        } catch (IOException e) {
            throw fail(e);
        }
        buffer.flushed(entries);
    }

    /**
     * Lowers a store's durable positions to what this log has flushed. The groups' logs may be
     * truncated only up to the result.
     */
    public Map<Long, Long> covered(Map<Long, Long> lsns) {
        return buffer.covered(lsns);
    }

    private void append(SortedMap<Long, List<ChangeLogEntry>> entries) throws IOException {
        ChangeFile file = newest;
        DiskFile target = writing;
        if (file == null || target == null) {
            ChangeFile.Name name = new ChangeFile.Name(++lastNumber, false);
            target = files.create(name, node);
            writing = target;
            file =
                    new ChangeFile(
                            name,
                            0,
                            ChangeFile.HEADER_BYTES,
                            BlockIndex.EMPTY,
                            Long.MAX_VALUE,
                            Long.MIN_VALUE);
        }
        int number = file.sections() + 1;
        SectionWriter writer =
                new SectionWriter(target, file.name().format(node), number, file.sizeBytes());
        for (Map.Entry<Long, List<ChangeLogEntry>> group : entries.entrySet()) {
            for (ChangeLogEntry entry : group.getValue()) {
                writer.add(group.getKey(), entry);
            }
        }
        Section section = writer.end();
        target.sync();
        if (number == 1) {
            files.syncDirectory();
        }
        newest =
                new ChangeFile(
                        file.name(),
                        number,
                        writer.markSynced(section),
                        file.index().plus(section.index()),
                        Math.min(file.oldestMillis(), section.oldestMillis()),
                        Math.max(file.newestMillis(), section.newestMillis()));
        files.put(newest);
    }

    /**
     * Seals the newest file when it is due, and deletes files that have expired or exceed the
     * budget. The owner calls it periodically. It can take as long as writing a file.
     *
     * @param hosted the groups of this node, whose last LSN is kept for ever
     */
    public void cleanUp(long nowMillis, LongPredicate hosted) throws IOException {
        checkNotFailed();
        try {
            sealIfShortened();
            damage.checkSizes();
            Set<Long> released = buffer.released();
            released.removeIf(hosted::test);
            ChangeFile file = newest;
            if (file != null
                    && (file.sizeBytes() >= options.fileBytes()
                            || nowMillis - file.oldestMillis() >= options.fileMillis()
                            || isMostlyOf(file, released))) {
                endNewest();
                seal(file);
            }
            deleteFilesOf(released, hosted);
        } catch (IOException e) {
            throw fail(e);
        }
        deleteOld(nowMillis, hosted);
    }

    /** Such a file is sealed early, so that it can be deleted when its other groups follow. */
    private static boolean isMostlyOf(ChangeFile file, Set<Long> released) {
        if (released.isEmpty()) {
            return false;
        }
        Set<Long> groups = file.index().lastLsns().keySet();
        return 2 * groups.stream().filter(released::contains).count() > groups.size();
    }

    private void deleteFilesOf(Set<Long> released, LongPredicate hosted) throws IOException {
        if (released.isEmpty()) {
            return;
        }
        for (ChangeFile file : files.all()) {
            // A released group is forgotten with its last file, which may go before an older one.
            if (file.name().sealed()
                    && file.index().lastLsns().keySet().stream()
                            .allMatch(group -> released.contains(group) || !buffer.knows(group))) {
                delete(file, hosted);
            }
        }
    }

    /**
     * Seals the newest file if it was shortened or removed, since further writes to it would be
     * lost too.
     */
    private void sealIfShortened() throws IOException {
        ChangeFile file = newest;
        if (file != null && damage.isShortened(file)) {
            endNewest();
            seal(file);
        }
    }

    /** Closes the newest file, so that the next flush begins a new one. */
    private void endNewest() throws IOException {
        if (writing != null) {
            writing.close();
        }
        writing = null;
        newest = null;
    }

    private void seal(ChangeFile file) throws IOException {
        ChangeFile.Name name = new ChangeFile.Name(file.name().number(), true);
        ChangeFile sealed;
        try (DiskFile target = files.create(name, node);
                DiskFile source = files.openKnown(file.name())) {
            sealed = merge(file, source, target, name);
            target.sync();
        }
        checkReplaces(sealed, file);
        files.finish(name);
        files.put(sealed);
        if (!file.name().sealed()) {
            files.delete(file.name());
        }
    }

    private ChangeFile merge(
            ChangeFile file, DiskFile source, DiskFile target, ChangeFile.Name name)
            throws IOException {
        SectionWriter writer =
                new SectionWriter(target, name.format(node), 1, ChangeFile.HEADER_BYTES);
        RecordFormat format = file.name().format(node);
        for (int i = 0; i < file.index().size(); i++) {
            Block block = file.index().block(i);
            List<ChangeLogEntry> entries = BlockReader.read(source, format, block);
            if (entries == null) {
                damage.found(file.name(), block);
                entries = List.of(ChangeLogEntry.gapMarker(block.lastLsn(), file.oldestMillis()));
            }
            for (ChangeLogEntry entry : entries) {
                writer.add(block.group(), entry);
            }
        }
        Section section = writer.end();
        return ChangeFile.sealed(name, writer.markSynced(section), section);
    }

    // ---- Deletion

    /** Deletes old files. This part of {@link #cleanUp} needs almost no disk space. */
    public void deleteOld(long nowMillis, LongPredicate hosted) throws IOException {
        checkNotFailed();
        try {
            List<ChangeFile> last = new ArrayList<>();
            for (ChangeFile file : takeOld(nowMillis)) {
                if (groupsEndingIn(file).stream().anyMatch(hosted::test)) {
                    // It is deleted after the others, whose space its gap markers may need.
                    last.add(file);
                } else {
                    delete(file, hosted);
                }
            }
            for (ChangeFile file : last) {
                groupsEndingIn(file).stream()
                        .filter(hosted::test)
                        .forEach(group -> buffer.keepLast(group, nowMillis));
            }
            if (!last.isEmpty()) {
                flushBuffer();
            }
            for (ChangeFile file : last) {
                delete(file, hosted);
            }
            repair.noteDeleted(hosted);
        } catch (IOException e) {
            throw fail(e);
        }
    }

    private List<ChangeFile> takeOld(long nowMillis) throws IOException {
        List<ChangeFile> old = new ArrayList<>();
        repair.expire(nowMillis);
        long ownBytes = sizeBytes() - repaired.sizeBytes();
        for (ChangeFile file : files.all()) {
            boolean isOld = nowMillis - file.newestMillis() >= options.retentionMillis();
            if (!isOld) {
                repair.evict(ownBytes, file.newestMillis());
            }
            long bytes = ownBytes + repaired.sizeBytes();
            if (!isOld && (!file.name().sealed() || bytes <= options.budgetBytes())) {
                break;
            }
            if (!isOld) {
                noteEvicted(file);
                onLoss.accept(
                        "the changes kept take %d MiB of %d: %s goes, whose newest is %d s old"
                                .formatted(
                                        bytes >> 20,
                                        options.budgetBytes() >> 20,
                                        file.name(),
                                        (nowMillis - file.newestMillis()) / 1000));
            }
            if (!file.name().sealed()) {
                endNewest();
            }
            old.add(file);
            repair.deleted().add(file);
            ownBytes -= file.sizeBytes();
        }
        repair.evict(ownBytes, Long.MAX_VALUE);
        return old;
    }

    void noteEvicted(ChangeFile file) {
        filesOverBudget.incrementAndGet();
        repair.noteEvicted(file.newestMillis());
    }

    /** Returns the groups of a file that no later file has. */
    private List<Long> groupsEndingIn(ChangeFile file) {
        List<Long> groups = new ArrayList<>();
        for (int i = 0; i < file.index().size(); i++) {
            long group = file.index().group(i);
            if (file.index().isLastOfGroup(i) && !files.hasLaterFile(file, group)) {
                groups.add(group);
            }
        }
        return groups;
    }

    private void delete(ChangeFile file, LongPredicate hosted) throws IOException {
        List<Long> gone = groupsEndingIn(file);
        Invariants.check(
                gone.stream().noneMatch(hosted::test),
                "no file is deleted that alone has the last LSN of a hosted group",
                file.name(),
                gone);
        Invariants.check(
                newest == null || !newest.name().equals(file.name()),
                "no file is deleted that is still written to",
                file.name().number(),
                lastNumber);
        files.delete(file);
        gone.forEach(buffer::forget);
    }

    /** Deletes the oldest files until the rest fit into the given size. */
    void shrinkTo(long bytesMax) throws IOException {
        for (ChangeFile file : files.all()) {
            if (sizeBytes() <= bytesMax) {
                return;
            }
            if (!file.name().sealed()) {
                endNewest();
            }
            delete(file, _ -> false);
        }
    }

    /** Forgets all entries and deletes all files, whatever has failed before. */
    void discard() throws IOException {
        Invariants.check(
                options.budgetBytes() == Long.MAX_VALUE,
                "only the backlog is discarded, which unlike the streams has no budget of its own");
        buffer.clear();
        incomplete.clear();
        endNewest();
        files.deleteAll();
        failure = null;
    }

    /** Returns the unused budget, which can be negative until old files are deleted. */
    long availableBytes() {
        return options.budgetBytes() - sizeBytes();
    }

    ChangeLogOptions options() {
        return options;
    }

    long sizeBytes() {
        return files.all().stream().mapToLong(ChangeFile::sizeBytes).sum() + repaired.sizeBytes();
    }

    // ---- Status and closing

    public ChangeLogStatus status() {
        List<ChangeFile> all = files.all();
        OptionalLong oldest =
                Stream.concat(all.stream(), Stream.ofNullable(repaired.oldest()))
                        .mapToLong(ChangeFile::oldestMillis)
                        .min();
        return new ChangeLogStatus(
                sizeBytes(),
                all.size() + repaired.count(),
                oldest,
                filesOverBudget.get(),
                damage.count());
    }

    private void checkNotFailed() throws IOException {
        if (failure != null) {
            throw new IOException("the change log has failed before", failure);
        }
    }

    private IOException fail(IOException cause) {
        failure = cause;
        return cause;
    }

    /** Flushes the log and closes its files. No reads may follow. */
    @Override
    public void close() throws IOException {
        try {
            if (failure == null) {
                flush();
                if (writing != null) {
                    // This also syncs the record that declares the last section durable.
                    writing.sync();
                }
            }
        } finally {
            if (writing != null) {
                writing.close();
            }
        }
    }
}
