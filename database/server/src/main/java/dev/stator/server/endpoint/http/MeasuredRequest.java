package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.StatementText;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.CanaryAccount;
import dev.stator.protocol.availability.Subject;
import dev.stator.protocol.items.Tenant;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.ItemRequest;
import dev.stator.router.operations.statements.BatchExecuteStatementRequest;
import dev.stator.router.operations.statements.ExecuteStatementRequest;
import dev.stator.router.operations.statements.ExecuteTransactionRequest;
import dev.stator.server.monitoring.availability.LoopCounts;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds one request to the availability counts of the service and of its tables. The event loop owns
 * it.
 */
final class MeasuredRequest {
    /** A client that disconnects after waiting this long counts as timed out. */
    private static final long CLIENT_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final String SELECT = "SELECT";
    private static final String TABLE_IN_ARN = ":table/";

    /** Null until the request is authenticated and parsed, and again once it is counted. */
    private @Nullable ApiRequest request;

    private String account = "";
    private @Nullable String table;

    /** The further tables of a batch or a transaction. */
    private @Nullable Set<String> moreTables;

    /** Supplies an excerpt of the body, for a request that is refused before it is parsed. */
    private final Supplier<BodyExcerpt> body;

    /** The account that the request's head names, before it is authenticated. */
    private final long claimedAccount;

    MeasuredRequest(long claimedAccount, Supplier<BodyExcerpt> body) {
        this.claimedAccount = claimedAccount;
        this.body = body;
    }

    void onParsed(String accountId, ApiRequest parsed) {
        account = accountId;
        request = parsed;
    }

    /**
     * Returns the account of the signature; empty until the request is authenticated and parsed.
     */
    String account() {
        return account;
    }

    boolean isCanary() {
        return account.equals(CanaryAccount.ID);
    }

    /** Returns whether the parsed request may change anything. */
    boolean writes(Operation operation) {
        return !operation.isReadOnly() && !selects(request);
    }

    /** Records a table that the router has looked up for the request. */
    void addTable(String tableName) {
        if (table == null) {
            table = tableName;
        } else if (!table.equals(tableName)) {
            if (moreTables == null) {
                moreTables = new LinkedHashSet<>();
            }
            moreTables.add(tableName);
        }
    }

    /** Returns the first of the request's tables, as far as they are known. */
    List<String> tables(int countMax) {
        return Stream.concat(
                        Stream.ofNullable(table),
                        moreTables == null ? Stream.empty() : moreTables.stream())
                .limit(countMax)
                .toList();
    }

    /** Returns whether a client that has disconnected after this time has seen a failure. */
    static boolean isClientTimeout(long nanos) {
        return nanos >= CLIENT_TIMEOUT_NANOS;
    }

    /**
     * Counts the outcome. A request that could not be authenticated or parsed counts only if the
     * server is at fault.
     *
     * @param isAccountFault whether the failure counts for the alarm of its account alone
     */
    void measure(
            Operation operation,
            RequestOutcome outcome,
            long nanos,
            boolean isAccountFault,
            LoopCounts regionCounts) {
        ApiRequest parsed = request;
        request = null;
        if ((parsed == null && outcome != RequestOutcome.FAILED)
                || operation.isForOperators()
                || (account.isEmpty() && claimedAccount == Tenant.PROBES)
                || isCanary()) {
            return;
        }
        boolean reads = operation.isReadOnly() || selects(parsed);
        if (account.isEmpty() && claimedAccount != RequestSender.UNKNOWN) {
            account = String.format(Locale.ROOT, "%012d", claimedAccount);
        }
        boolean countsForTables = operation.metering().consumesCapacity() && !account.isEmpty();
        if (countsForTables && table == null && outcome == RequestOutcome.FAILED) {
            // The request was refused before the router looked up a table.
            Collection<String> named =
                    parsed instanceof ItemRequest items ? items.namedTables() : List.of();
            if (!named.isEmpty()) {
                named.forEach(given -> addTable(nameIn(given)));
            } else {
                BodyExcerpt excerpt = body.get();
                excerpt.tables().forEach(this::addTable);
                reads |= excerpt.selects();
            }
        }
        Access access = reads ? Access.READ : Access.WRITE;
        LoopCounts counts = isAccountFault ? regionCounts.accountFailures() : regionCounts;
        counts.countForService(access, outcome, nanos);
        if (isAccountFault) {
            counts.countForTable(account, Subject.WHOLE_ACCOUNT, access, outcome, nanos);
        }
        if (countsForTables && table != null) {
            counts.countForTable(account, table, access, outcome, nanos);
        }
        if (countsForTables && moreTables != null) {
            moreTables.forEach(each -> counts.countForTable(account, each, access, outcome, nanos));
        }
    }

    private static String nameIn(String nameOrArn) {
        int at = nameOrArn.indexOf(TABLE_IN_ARN);
        return at < 0 ? nameOrArn : nameOrArn.substring(at + TABLE_IN_ARN.length());
    }

    /**
     * Returns whether the request consists of SELECT statements. The first one decides, since a
     * request cannot mix reads and writes.
     */
    private static boolean selects(@Nullable ApiRequest parsed) {
        if (parsed instanceof ExecuteStatementRequest one) {
            return selects(one.statement());
        }
        List<StatementText> all = List.of();
        if (parsed instanceof BatchExecuteStatementRequest batch) {
            all = batch.statements();
        } else if (parsed instanceof ExecuteTransactionRequest transaction) {
            all = transaction.transactStatements();
        }
        return !all.isEmpty() && selects(all.getFirst());
    }

    private static boolean selects(StatementText text) {
        String statement = text.statement();
        int at = 0;
        while (at < statement.length() && Character.isWhitespace(statement.charAt(at))) {
            at++;
        }
        return statement.regionMatches(true, at, SELECT, 0, SELECT.length());
    }
}
