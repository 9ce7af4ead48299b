package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.GroupId;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps the {@linkplain Work work} in progress for each table. The table's record alone determines
 * that work, so a new tenure resumes it after reading the records.
 */
final class TableWorks {
    /** A table has at most one work of each kind. They advance in this order. */
    private enum Kind {
        HOSTING,
        /** Creates or deletes an index, completes a restore, or deletes the table. */
        STRUCTURE,
        UPDATE,
        DEFINITION,

        /** Waits until all routers know a change that needs no other work. */
        ANNOUNCEMENT
    }

    private final AdminContext context;
    private final HeldAnswers answers;
    private Predicate<TableRecord> isDeletionHeld = _ -> false;

    /** A table without work has no entry. */
    private final NavigableMap<TableId, Map<Kind, Work>> works = new TreeMap<>();

    TableWorks(AdminContext context, HeldAnswers answers) {
        this.context = context;
        this.answers = answers;
    }

    void holdDeletions(Predicate<TableRecord> isHeld) {
        isDeletionHeld = isHeld;
    }

    boolean isEmpty() {
        return works.isEmpty();
    }

    /** Returns whether the quota allows one more table to be created, updated or deleted. */
    boolean mayChangeOneMore() {
        return works.keySet().stream().filter(this::isChanging).count()
                < AdminErrors.MAX_TABLES_CHANGING;
    }

    private boolean isChanging(TableId table) {
        return has(table, Kind.STRUCTURE) || has(table, Kind.UPDATE) || isCreating(table);
    }

    private boolean isCreating(TableId table) {
        return context.tables()
                .find(table)
                .filter(record -> record.status() == TableStatus.CREATING)
                .isPresent();
    }

    /** Holds the answer to a request until no change of the table is in progress, or it is late. */
    void answerWhenDone(TableId table, long arrivedNanos, Runnable answer) {
        answers.hold(table, arrivedNanos, answer);
        releaseIfDone(table);
    }

    /** Holds the table's answers until no router uses the state before its last change. */
    void announce(TableId table) {
        Announcement announcement = new Announcement(context, table);
        begin(
                table,
                Kind.ANNOUNCEMENT,
                new Work() {
                    @Override
                    public void advance() {
                        if (announcement.isKnown()) {
                            context.next(() -> endAnnouncement(table, this));
                        }
                    }

                    @Override
                    public boolean isFor(TableRecord record) {
                        return true;
                    }
                });
    }

    private void endAnnouncement(TableId table, Work work) {
        if (work.equals(of(table).get(Kind.ANNOUNCEMENT))) {
            end(table, Kind.ANNOUNCEMENT);
            releaseIfDone(table);
        }
    }

    private void releaseIfDone(TableId table) {
        if (!isChanging(table) && !has(table, Kind.DEFINITION) && !has(table, Kind.ANNOUNCEMENT)) {
            answers.release(table);
        }
    }

    /** Begins, keeps or ends the table's works, as its record demands. */
    void changed(TableRecord record) {
        TableId table = record.id();
        switch (record.status()) {
            case CREATING -> host(record);
            case UPDATING -> publishAndFollow(record);
            case DELETING -> {
                List.of(Kind.HOSTING, Kind.UPDATE, Kind.DEFINITION)
                        .forEach(kind -> end(table, kind));
                if (!keeps(record, Kind.STRUCTURE)) {
                    context.feed().withdraw(table);
                    begin(table, Kind.STRUCTURE, new DeletionWork(context, record, isDeletionHeld));
                }
            }
            case ACTIVE,
                    INACCESSIBLE_ENCRYPTION_CREDENTIALS,
                    ARCHIVING,
                    ARCHIVED,
                    REPLICATION_NOT_AUTHORIZED -> {
                publishAndFollow(record);
                if (!keeps(record, Kind.HOSTING)) {
                    end(table, Kind.HOSTING);
                }
                if (!record.unhosted().isEmpty()) {
                    host(record);
                }
            }
        }
        releaseIfDone(table);
        context.next(() -> advance(table));
    }

    private void host(TableRecord record) {
        TableId table = record.id();
        if (!has(table, Kind.HOSTING)) {
            begin(
                    table,
                    Kind.HOSTING,
                    new HostingWork(context, record, work -> hostingEnded(table, work)));
        }
    }

    private void hostingEnded(TableId table, Work work) {
        context.next(() -> {
            if (work.equals(of(table).get(Kind.HOSTING))) {
                end(table, Kind.HOSTING);
            }
        });
    }

    private void publishAndFollow(TableRecord record) {
        Work structure = of(record.id()).get(Kind.STRUCTURE);
        context.feed().publish(structure == null ? record : structure.announced(record));
        follow(
                record,
                Kind.STRUCTURE,
                record.table().isRestoring() ? RestoreWork::of : IndexWork::of);
        follow(record, Kind.UPDATE, UpdateWork::of);
        follow(record, Kind.DEFINITION, DefiningWork::of);
    }

    /**
     * Keeps the work of this kind if it fits the record; otherwise begins the one that is needed.
     */
    private void follow(
            TableRecord record,
            Kind kind,
            BiFunction<AdminContext, TableRecord, Optional<Work>> needed) {
        if (!keeps(record, kind)) {
            end(record.id(), kind);
            needed.apply(context, record).ifPresent(work -> begin(record.id(), kind, work));
        }
    }

    /** Ends all work for a table whose record is gone. */
    void removed(TableId table) {
        context.feed().withdraw(table);
        works.remove(table);
        answers.release(table);
    }

    /** Passes an answer of a node to the works of the group's table, and advances them. */
    void tell(GroupId group, Consumer<Work> answer) {
        context.tables()
                .tableOf(group)
                .ifPresent(table -> {
                    of(table).values().forEach(answer);
                    advance(table);
                });
    }

    void advanceAll() {
        List.copyOf(works.keySet()).forEach(this::advance);
    }

    private void advance(TableId table) {
        if (context.records().isLoaded()) {
            of(table).values().forEach(Work::advance);
        }
    }

    private Map<Kind, Work> of(TableId table) {
        return works.getOrDefault(table, Collections.emptyMap());
    }

    private boolean has(TableId table, Kind kind) {
        return of(table).containsKey(kind);
    }

    /** Returns whether the table has a work of this kind that fits the record. */
    private boolean keeps(TableRecord record, Kind kind) {
        Work work = of(record.id()).get(kind);
        return work != null && work.isFor(record);
    }

    private void begin(TableId table, Kind kind, Work work) {
        works.computeIfAbsent(table, _ -> new EnumMap<>(Kind.class)).put(kind, work);
    }

    private void end(TableId table, Kind kind) {
        Map<Kind, Work> all = works.get(table);
        if (all != null && all.remove(kind) != null && all.isEmpty()) {
            works.remove(table);
        }
    }
}
