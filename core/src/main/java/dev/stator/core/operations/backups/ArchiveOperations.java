package dev.stator.core.operations.backups;

import dev.stator.core.operations.api.ArchiveResponse;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.ArchiveListing;
import dev.stator.core.wire.LossListing;
import java.util.function.Consumer;

/** Tells operators of the archive and its losses. */
public final class ArchiveOperations {
    private ArchiveOperations() {}

    /** The losses are asked for last, so that they include those of a check that has ended. */
    public static void describe(boolean checksObjects, OperationContext context) {
        ask(
                new AdminRequest.DescribeArchive(checksObjects),
                AdminResponse.Archive.class,
                context,
                told -> addLosses(told.archive(), context));
    }

    private static void addLosses(ArchiveListing archive, OperationContext context) {
        ask(
                new AdminRequest.ListLosses(LossListing.LISTED_MAX),
                AdminResponse.Losses.class,
                context,
                lost -> context.answer(new ArchiveResponse(archive, lost.listing())));
    }

    public static void accept(String id, OperationContext context) {
        ask(
                new AdminRequest.AcceptLoss(id),
                AdminResponse.Losses.class,
                context,
                _ -> describe(false, context));
    }

    private static <T extends AdminResponse> void ask(
            AdminRequest request, Class<T> expected, OperationContext context, Consumer<T> then) {
        context.callAdmin(
                request,
                response -> {
                    if (expected.isInstance(response)) {
                        then.accept(expected.cast(response));
                    } else if (response instanceof AdminResponse.Failed(var error)) {
                        context.fail(error);
                    } else {
                        ControlPlane.unexpected(context, response);
                    }
                });
    }
}
