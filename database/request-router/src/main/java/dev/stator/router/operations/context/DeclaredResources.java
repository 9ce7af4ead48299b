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
 * Keeps the resources that a request has declared for authorization and the tables that it has
 * found, and checks each of its calls against them. A call that no declared resource covers is a
 * bug in the operation: it violates an invariant, and is not sent.
 *
 * <p>The first resource and the first table have fields of their own, so that a request with one
 * table allocates no list.
 */
public final class DeclaredResources {
    private final Operation operation;
    private final String accountId;

    private @Nullable IamResource firstDeclared;
    private List<IamResource> moreDeclared = List.of();

    private @Nullable TableDescriptor firstFound;
    private List<TableDescriptor> moreFound = List.of();

    public DeclaredResources(Operation operation, String accountId) {
        this.operation = operation;
        this.accountId = accountId;
    }

    public void add(IamAction action, IamResource resource) {
        Invariants.check(!action.isOfMembers(), "a member has an action", operation, resource);
        TableReference table = tableOf(resource);
        if (table != null && table.isOfOtherAccount(accountId)) {
            return; // Calls name the caller's own tables, and this is none of them.
        }
        if (firstDeclared == null) {
            firstDeclared = resource;
        } else if (!firstDeclared.equals(resource) && !moreDeclared.contains(resource)) {
            moreDeclared = Stream.concat(moreDeclared.stream(), Stream.of(resource)).toList();
        }
    }

    /** Checks a look-up of a table's metadata. Any resource of the table covers it. */
    public void checkLookup(String tableName) {
        check(
                (firstDeclared != null && isOf(firstDeclared, tableName))
                        || isDeclared(each -> isOf(each, tableName)),
                tableName);
    }

    /** Checks a call about single items. Only the table itself covers it. */
    public void checkItemCall(TableDescriptor table) {
        // The look-up has compared the name of a table that was found.
        boolean isSoleTable =
                firstDeclared instanceof TableReference
                        && moreDeclared.isEmpty()
                        && firstFound != null
                        && firstFound.id().equals(table.id());
        check(
                isSoleTable
                        || isDeclared(
                                each -> each instanceof TableReference && isOf(each, table.name())),
                table.name());
    }

    /** Checks the read of a range. The table or one of its indexes covers it. */
    public void checkRangeCall(TableDescriptor table) {
        check(
                isDeclared(each ->
                        isOf(each, table.name())
                                && (each instanceof TableReference
                                        || is(each, IamResource.Kind.INDEX))),
                table.name());
    }

    public void checkStreamCall() {
        check(isDeclared(each -> is(each, IamResource.Kind.STREAM)), "a stream");
    }

    /**
     * Checks a request to auto-admin. A wildcard covers all that an operator asks, and what a
     * client only reads.
     */
    public void checkAdminCall(AdminRequest request) {
        check(firstDeclared != null, "auto-admin");
        boolean mayBeWildcard =
                operation.isForOperators() || request instanceof AdminRequest.ReadOnly;
        check(mayBeWildcard || !request.tableNames().isEmpty(), "the cluster");
        if (!mayBeWildcard || !isDeclared(each -> each instanceof IamResource.Wildcard)) {
            request.tableNames().forEach(this::checkLookup);
        }
    }

    private void check(boolean isDeclared, String called) {
        Invariants.check(isDeclared, "an authorization precedes each call", operation, called);
    }

    private boolean isDeclared(Predicate<IamResource> covers) {
        return firstDeclared != null
                && (covers.test(firstDeclared) || moreDeclared.stream().anyMatch(covers));
    }

    private static boolean is(IamResource resource, IamResource.Kind kind) {
        return resource instanceof IamResource.SubResource part && part.kind() == kind;
    }

    private static boolean isOf(IamResource resource, String tableName) {
        TableReference table = tableOf(resource);
        return table != null && table.name().equals(tableName);
    }

    private static @Nullable TableReference tableOf(IamResource resource) {
        return switch (resource) {
            case TableReference table -> table;
            case IamResource.SubResource part -> part.table();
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

    /** Records the result of a look-up that {@link #checkLookup} has passed. */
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
