package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.importexport.Transfer;
import dev.stator.protocol.importexport.TransferSpec;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Writes the record of a transfer, and answers with it. A subclass decides what the record is. */
abstract class StartTask extends ClientTask {
    /** How long a client token names its transfer. */
    private static final long TOKEN_MILLIS = TimeUnit.HOURS.toMillis(8);

    private final AdminRequest.StartTransfer request;

    StartTask(
            AdminContext context,
            AdminRequest.StartTransfer request,
            Consumer<AdminResponse> reply) {
        super(context, reply);
        this.request = request;
    }

    /** Goes on once the records are loaded. */
    abstract void decide();

    @Override
    public final void start() {
        records().transfers().load(this::decide);
    }

    /** Returns the answer to a request whose client token has begun a transfer already. */
    static Optional<AdminResponse> repeated(
            AdminContext context, AdminRequest.StartTransfer request) {
        TableDescriptor table = request.table();
        return context.records().transfers().byKey().descendingMap().values().stream()
                .filter(known -> request.clientToken().equals(Optional.of(known.clientToken())))
                .filter(known ->
                        known.table().accountId().equals(table.accountId())
                                && known.spec().kind() == request.spec().kind())
                .filter(known ->
                        !known.hasEnded()
                                || context.wallMillis() - known.outcome().endedMillis()
                                        < TOKEN_MILLIS)
                .findFirst()
                .map(known ->
                        isSame(known, request.spec())
                                        && known.table().name().equals(table.name())
                                        && known.table().key().equals(table.key())
                                ? answerOf(known)
                                : new AdminResponse.Failed(
                                        TransferErrors.conflict(known.spec().kind())));
    }

    /** An increment that was asked for from the earliest moment begins up to a second later. */
    private static boolean isSame(Transfer known, TransferSpec asked) {
        var recovery = known.table().settings().recovery();
        return known.spec().withoutTableKey().equals(asked.withoutTableKey())
                || (recovery != null
                        && asked instanceof TransferSpec.Export again
                        && again.from(millis ->
                                        ExportTimes.meantFrom(millis, recovery.sinceMillis()))
                                .equals(known.spec()));
    }

    private static AdminResponse answerOf(Transfer transfer) {
        return new AdminResponse.Transfers(List.of(transfer), false);
    }

    final Transfer recordOf(long id, TableDescriptor table, long atMillis) {
        return new Transfer(
                id,
                table,
                request.region(),
                request.clientToken().orElseGet(() -> new TableId(id).toUuid()),
                request.spec(),
                context().wallMillis(),
                atMillis,
                Transfer.Outcome.inProgress(Transfer.Counts.NONE));
    }

    final void write(Transfer transfer) {
        if (beginWriting()) {
            records()
                    .transfers()
                    .put(
                            transfer,
                            commit -> {
                                if (commit == Commit.DONE) {
                                    end(answerOf(transfer));
                                } else {
                                    notCommitted(commit);
                                }
                            });
        }
    }
}
