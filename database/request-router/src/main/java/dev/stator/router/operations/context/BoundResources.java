package dev.stator.router.operations.context;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.replication.Invariants;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the resources that a request has bound and the tables that it has found, and checks each of
 * its calls against them. A call that no binding covers is a mistake of the operation: it violates
 * an invariant, and is not sent.
 *
 * <p>The first resource and the first table have fields of their own, so that a request with one
 * table allocates no list.
 */
public final class BoundResources {
    private final Operation operation;
    private final String accountId;

    private @Nullable IamResource firstBound;
    private List<IamResource> moreBound = List.of();

    private @Nullable TableDescriptor firstFound;
    private List<TableDescriptor> moreFound = List.of();

    public BoundResources(Operation operation, String accountId) {
        this.operation = operation;
        this.accountId = accountId;
    }

    public void add(IamAction action, IamResource resource) {
        Invariants.check(!action.isOfMembers(), "a member has an action", operation, resource);
        TableReference table = tableOf(resource);
        if (table != null && table.isOfOtherAccount(accountId)) {
            return; // Calls name the caller's own tables, and this is none of them.
        }
        if (firstBound == null) {
            firstBound = resource;
        } else if (!firstBound.equals(resource) && !moreBound.contains(resource)) {
            moreBound = Stream.concat(moreBound.stream(), Stream.of(resource)).toList();
        }
    }

    /** Checks a question about a table's metadata. Any resource of the table covers it. */
    public void checkLookup(String tableName) {
        check(
                (firstBound != null && isOf(firstBound, tableName))
                        || isBound(each -> isOf(each, tableName)),
                tableName);
    }

    /** Checks a call about single items. Only the table itself covers it. */
    public void checkItemCall(TableDescriptor table) {
        // The look-up has compared the name of a table that was found.
        boolean isSoleTable =
                firstBound instanceof TableReference
                        && moreBound.isEmpty()
                        && firstFound != null
                        && firstFound.id().equals(table.id());
        check(
                isSoleTable
                        || isBound(
                                each -> each instanceof TableReference && isOf(each, table.name())),
                table.name());
    }

    /** Checks the read of a range. The table or one of its indexes covers it. */
    public void checkRangeCall(TableDescriptor table) {
        check(
                isBound(each ->
                        isOf(each, table.name())
                                && (each instanceof TableReference
                                        || is(each, IamResource.Kind.INDEX))),
                table.name());
    }

    public void checkStreamCall() {
        check(isBound(each -> is(each, IamResource.Kind.STREAM)), "a stream");
    }

    /**
     * Checks a request to auto-admin. A wildcard covers all that an operator asks, and what a
     * client only reads.
     */
    public void checkAdminCall(AdminRequest request) {
        check(firstBound != null, "auto-admin");
        boolean mayBeWildcard =
                operation.isForOperators() || request instanceof AdminRequest.ReadOnly;
        check(mayBeWildcard || !request.tableNames().isEmpty(), "the cluster");
        if (!mayBeWildcard || !isBound(each -> each instanceof IamResource.Wildcard)) {
            request.tableNames().forEach(this::checkLookup);
        }
    }

    private void check(boolean isBound, String called) {
        Invariants.check(isBound, "a binding precedes each call", operation, called);
    }

    private boolean isBound(Predicate<IamResource> covers) {
        return firstBound != null
                && (covers.test(firstBound) || moreBound.stream().anyMatch(covers));
    }

    private static boolean is(IamResource resource, IamResource.Kind kind) {
        return resource instanceof IamResource.OfTable part && part.kind() == kind;
    }

    private static boolean isOf(IamResource resource, String tableName) {
        TableReference table = tableOf(resource);
        return table != null && table.name().equals(tableName);
    }

    private static @Nullable TableReference tableOf(IamResource resource) {
        return switch (resource) {
            case TableReference table -> table;
            case IamResource.OfTable part -> part.table();
            case IamResource.Replica _,
                    IamResource.GlobalTable _,
                    IamResource.OfLambda _,
                    IamResource.Bucket _,
                    IamResource.Queue _,
                    IamResource.KmsKey _,
                    IamResource.Wildcard _ ->
                    null;
        };
    }

    /** Notes the result of a look-up that {@link #checkLookup} has passed. */
    public void noteFound(TableDescriptor table) {
        if (firstFound == null) {
            firstFound = table;
        } else if (!firstFound.id().equals(table.id())
                && moreFound.stream().noneMatch(known -> known.id().equals(table.id()))) {
            moreFound = Stream.concat(moreFound.stream(), Stream.of(table)).toList();
        }
    }

    public int foundCount() {
        return firstFound == null ? 0 : 1 + moreFound.size();
    }

    public TableDescriptor found(int number) {
        return number == 0 ? Objects.requireNonNull(firstFound) : moreFound.get(number - 1);
    }
}
