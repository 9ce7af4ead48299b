package dev.stator.router.operations.globaltables;

import dev.stator.model.AttributeValue;
import dev.stator.model.admin.LinkCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.SystemAccount;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.RowWrite;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.context.OperationContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The regions whose link an operator has paused. They are one item of the {@link ConsumerTable}, so
 * a pause holds for the whole cluster and survives restarts.
 */
public final class LinkPauses {
    /** A process may rely on the item for this long after it began to read it. */
    public static final long CACHE_TTL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * A change is answered after this delay, when all processes apply it and earlier calls have
     * arrived.
     */
    private static final long SETTLING_NANOS = 2 * CACHE_TTL_NANOS;

    private static final long TABLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final ItemKey KEY = new ItemKey("links", "paused");

    private final ConsumerTable table;

    public LinkPauses(RequestPort requests) {
        table = new ConsumerTable(requests);
    }

    public static LinkPauses of(OperationContext context) {
        return new LinkPauses((account, request, answered, failed) ->
                context.runInternally(
                        account, request.operation(), request::start, answered, failed));
    }

    public void read(Consumer<List<String>> then, Consumer<ApiError> failed) {
        table.get(
                KEY,
                item ->
                        then.accept(
                                item.map(it -> it.get("regions")).orElse(null)
                                                instanceof AttributeValue.StringSet(var regions)
                                        ? List.copyOf(regions)
                                        : List.of()),
                error -> {
                    if (error instanceof ApiError.ResourceNotFound) {
                        then.accept(List.of());
                    } else {
                        failed.accept(error);
                    }
                });
    }

    public static void change(
            LinkCall.PauseReplication call,
            OperationContext context,
            Consumer<LinkCall.Links> then) {
        if (context.featureLevel() < FeatureLevel.GLOBAL_TABLES) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.GLOBAL_TABLES));
        }
        List<String> remotes = context.remoteRegions().regionsOf(SystemAccount.ID);
        List<String> named = call.region().map(List::of).orElse(remotes);
        if (remotes.isEmpty()) {
            throw ApiException.validation("This cluster has no link: 'peers' names no region");
        }
        if (!remotes.containsAll(named)) {
            throw ApiException.validation(
                    "Region must be one of the other regions: " + String.join(", ", remotes));
        }
        RowWrite write =
                new RowWrite(
                        KEY,
                        (call.paused() ? "ADD" : "DELETE") + " #regions :named",
                        "",
                        Map.of(":named", new AttributeValue.StringSet(new LinkedHashSet<>(named))));
        LinkPauses pauses = of(context);
        Consumer<List<String>> answer = paused -> then.accept(linksOf(remotes, paused));
        pauses.write(
                write,
                context,
                () -> context.after(SETTLING_NANOS, () -> pauses.read(answer, context::fail)));
    }

    private static LinkCall.Links linksOf(List<String> remotes, List<String> paused) {
        return new LinkCall.Links(
                remotes.stream()
                        .map(remote -> new LinkCall.Link(remote, paused.contains(remote)))
                        .toList());
    }

    /** Creates the table if there is none. The request's deadline bounds the attempts. */
    private void write(RowWrite write, OperationContext context, Runnable done) {
        Runnable again = () -> context.after(TABLE_POLL_NANOS, () -> write(write, context, done));
        table.write(
                write,
                done,
                error -> {
                    if (error instanceof ApiError.ResourceNotFound) {
                        // Another router may create it first.
                        table.create(again, _ -> again.run());
                    } else {
                        context.fail(error);
                    }
                });
    }
}
