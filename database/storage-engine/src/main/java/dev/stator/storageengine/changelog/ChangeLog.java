package dev.stator.storageengine.changelog;

import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.changelog.SectionWriter.Section;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storagenode.shard.port.HealingPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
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
 * What happened to the groups of a node, in order: the committed entries that somebody follows,
 * kept in files and read by any number of readers, each from an LSN of its own. A group's entries
 * need not follow each other without gaps; what is not given here is of no interest.
 *
 * <h2>Files</h2>
 *
 * Each {@link #flush} appends a section to the newest file: the entries given since the last one,
 * in blocks of one group each, and an index of the blocks. A file that is full or old is sealed:
 * its sections are merged into one file, ordered by group and LSN, which takes its place and never
 * changes. Old files are deleted as a whole. {@link RecordFormat} and {@link EntryFormat} have the
 * bytes, {@link FileScan} tells a torn tail from damage.
 *
 * <h2>Chains</h2>
 *
 * Each block says which LSN its group's log had reached before it. So a reader sees what is
 * missing, whatever the reason: a file deleted with age, a damaged block, a snapshot in the place
 * of entries. Before the last file goes that knows a group, a mark with its last LSN is written
 * into the newest. No chain shows that its own end is lost; a replica's checkpoint in the WAL does,
 * and the replica then calls {@link #beginAt}. Entries from other nodes fill such gaps; they are in
 * {@link RepairedFiles}.
 *
 * <h2>Threads</h2>
 *
 * Entries are given and read by any thread; those of a group are given by one, in their order.
 * {@link #flush}, {@link #cleanUp} and {@link #close} have one owner. After a failed write or sync
 * only a new process, which reads the files again, may go on.
 *
 * <p>In memory are the entries that are not flushed, {@value BlockIndex#BLOCK_BYTES} bytes for each
 * block, of which a file has one for each group and 64 KiB, and some 100 bytes for each group.
 */
public final class ChangeLog implements AutoCloseable {
    /** In the place of an LSN: nothing is known of the group. */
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

    // ---- Of the owner

    /**
     * Files that lack blocks of which nothing is known any more; see {@link #salvageIncomplete}.
     */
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
     * Opens the log in a directory of its own, which may be empty. Everything that is found is
     * durable when this returns.
     *
     * @param node whose log it is; files of another node hold nothing here
     * @param onLoss told in words what is damaged, and what goes before its time; from any thread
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
     * Whether the files tell all that was ever flushed. Where not, {@link #beginAt} is to be called
     * for every group of the node, with the LSN from which on its entries are given again, and then
     * {@link #salvageIncomplete}.
     */
    public boolean isComplete() {
        return incomplete.isEmpty();
    }

    /**
     * Takes what is whole out of damaged files, which are the only witnesses that something is
     * missing: so first what was said of that is made durable. To be called before anybody reads.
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

    /** Takes the next entry of a group; nothing happens where it was given before. */
    public void add(GroupId group, LogEntry entry, long nowMillis) {
        buffer.add(group.value(), entry, nowMillis);
    }

    /**
     * What happened to a group up to an LSN was not given here, unless later entries were: its
     * items came as a snapshot.
     */
    public void beginAt(GroupId group, long lsn, long nowMillis) {
        buffer.beginAt(group.value(), lsn, nowMillis);
    }

    /**
     * Up to when the newest entries are kept, in milliseconds since 1970; zero where there are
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

    public HealingPort repair() {
        return repair;
    }

    /** The last LSN of each group that was given or begun. */
    public SortedMap<Long, Long> lastLsns() {
        return buffer.lastLsns();
    }

    /**
     * Reads a group's entries behind {@code afterLsn} and up to {@code toLsn}, flushed or not. It
     * is for the caller to know up to where the group's log was given.
     *
     * @return from which LSN on nothing is missing of what was read: entries between {@code
     *     afterLsn} and this one may be, if it is the greater. {@link #NOT_HERE} where nothing is
     *     known of the group: none of its entries was ever given, or the last were deleted after it
     *     had left the node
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
     * @param shouldContinue is told the size of each block that was read; false ends the check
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

    /** Whether everything that was given is durable. */
    public boolean isFlushed() {
        return buffer.isFlushed();
    }

    /** Makes durable what was given before the call. */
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
     * Positions up to which a store is durable, lowered where this log lacks something that was
     * given: only up to these may the entries be forgotten elsewhere.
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
     * Seals the newest file when it is time, and deletes what is older than the retention time or
     * beyond the budget. To be called now and then; takes as long as writing a file does.
     *
     * @param hosted the groups of this node, whose last LSN is remembered for ever
     */
    public void cleanUp(long nowMillis, LongPredicate hosted) throws IOException {
        checkNotFailed();
        try {
            sealIfShortened();
            damage.checkSizes();
            ChangeFile file = newest;
            if (file != null
                    && (file.sizeBytes() >= options.fileBytes()
                            || nowMillis - file.oldestMillis() >= options.fileMillis())) {
                endNewest();
                seal(file);
            }
        } catch (IOException e) {
            throw fail(e);
        }
        deleteOld(nowMillis, hosted);
    }

    /** What is written to a file that was removed would be lost too. */
    private void sealIfShortened() throws IOException {
        ChangeFile file = newest;
        if (file != null && damage.isShortened(file)) {
            endNewest();
            seal(file);
        }
    }

    /** What comes next goes into a new file. */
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

    /** The part of {@link #cleanUp} that needs next to no room on the disk. */
    public void deleteOld(long nowMillis, LongPredicate hosted) throws IOException {
        checkNotFailed();
        try {
            List<ChangeFile> last = new ArrayList<>();
            for (ChangeFile file : takeOld(nowMillis)) {
                if (groupsEndingIn(file).stream().anyMatch(hosted::test)) {
                    last.add(file); // After the others, whose room the marks may need.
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

    /** Those that no later file has. */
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

    /** Deletes the oldest files until no more than so much is left. */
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

    /** What the files leave of the budget; below zero until old ones are deleted. */
    long availableBytes() {
        return options.budgetBytes() - sizeBytes();
    }

    ChangeLogOptions options() {
        return options;
    }

    long sizeBytes() {
        return files.all().stream().mapToLong(ChangeFile::sizeBytes).sum() + repaired.sizeBytes();
    }

    // ----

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

    /** Makes durable what was given, and ends the use of the files; nobody may read any more. */
    @Override
    public void close() throws IOException {
        try {
            if (failure == null) {
                flush();
                if (writing != null) {
                    writing.sync(); // With the record which says that all before it is durable.
                }
            }
        } finally {
            if (writing != null) {
                writing.close();
            }
        }
    }
}
