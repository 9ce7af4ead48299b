package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TransferRecords;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.importexport.Transfer;
import dev.stator.protocol.importexport.TransferSpec;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobProgress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Ends the records of transfers, and removes old ones, by one task at a time. */
final class TransferHistory {
    /** As long as DynamoDB keeps them. */
    static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(90);

    /** Beyond these bounds the oldest record of the account with the most records gives way. */
    static final int RECORDS_MAX = 2_000;

    static final long BYTES_MAX = 4 << 20;

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final TransferRecords records;
    private boolean isBusy;

    TransferHistory(AdminContext context, ArchiveAdmin archive) {
        this.archive = archive;
        this.context = context;
        this.records = context.records().transfers();
    }

    /** Returns the unfinished transfers of a kind, as they were last read or written. */
    List<Transfer> unfinished(TransferSpec.Kind kind) {
        return records.unfinished().stream()
                .filter(transfer -> transfer.spec().kind() == kind)
                .toList();
    }

    /** Returns the job of a transfer, as it is when it begins. */
    static Job jobOf(Transfer transfer) {
        TableDescriptor table = transfer.table();
        return Job.started(
                transfer.id(),
                new Job.Transferring(
                        transfer.spec().kind(),
                        table.accountId(),
                        table.name(),
                        transfer.spec().path().bucket()),
                transfer.startedMillis());
    }

    static Transfer.Counts countsOf(Job job) {
        JobProgress progress = job.progress();
        boolean isImport =
                job.subject() instanceof Job.Transferring subject
                        && subject.kind() == TransferSpec.Kind.IMPORT;
        return new Transfer.Counts(
                progress.items(),
                isImport ? progress.files().textBytes() : progress.sizeBytes(),
                progress.files().errors());
    }

    void load() {
        if (!records.isLoaded()) {
            run(Runnable::run);
        }
    }

    /**
     * Ends a record unless it has ended. The caller repeats this until it has.
     *
     * @param outcome is asked when the task has its turn; empty to leave the record as it is
     */
    void end(long id, Supplier<Optional<Transfer.Outcome>> outcome) {
        if (running(id).isPresent()) {
            run(finished ->
                    running(id)
                            .flatMap(transfer -> outcome.get().map(transfer::with))
                            .ifPresentOrElse(
                                    ended -> records.put(ended, _ -> finished.run()), finished));
        }
    }

    Optional<Transfer> running(long id) {
        return records.find(id).filter(transfer -> !transfer.hasEnded());
    }

    /** Removes one record that is too old or too many. */
    void prune() {
        if (!isBusy && records.isLoaded() && surplus().isPresent()) {
            run(finished ->
                    surplus()
                            .ifPresentOrElse(
                                    old -> records.remove(old, _ -> finished.run()), finished));
        }
    }

    private Optional<Transfer> surplus() {
        Collection<Transfer> all = records.byKey().values();
        if (all.size() <= RECORDS_MAX && records.sizeBytes() <= BYTES_MAX) {
            return all.stream()
                    .filter(Transfer::hasEnded)
                    .findFirst()
                    .filter(oldest ->
                            archive.retentionMillis() - oldest.startedMillis() > KEPT_MILLIS);
        }
        Map<String, List<Transfer>> byAccount =
                all.stream()
                        .filter(Transfer::hasEnded)
                        .collect(
                                Collectors.groupingBy(
                                        transfer -> transfer.table().accountId(),
                                        TreeMap::new,
                                        Collectors.toList()));
        return byAccount.values().stream()
                .max(Comparator.comparingInt(List::size))
                .map(List::getFirst);
    }

    private void run(Consumer<Runnable> work) {
        if (isBusy) {
            return;
        }
        isBusy = true;
        Runnable finished =
                () -> {
                    isBusy = false;
                    context.tasks().finished();
                };
        context.tasks().submit(() -> records.load(() -> work.accept(finished)));
    }
}
