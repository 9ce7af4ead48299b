package dev.stator.server.accounts;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.endpoint.http.ApiHandler;
import dev.stator.server.endpoint.requests.RequestLog;
import dev.stator.server.faults.Faults;
import dev.stator.server.security.signature.CallerIdentity;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Serves the {@linkplain TestCall calls for tests}, and seeds new accounts. A router authorizes
 * each call first. All other requests go on to the routers, once their account is ready.
 */
public final class TestCallHandler implements ApiHandler, AutoCloseable {
    private static final ApiError NO_RESET =
            new ApiError.AccessDenied(
                    "This server has a data directory. It serves the calls for tests only with --allow-reset.");
    private static final ApiError TOO_LATE =
            new ApiError.ServiceUnavailable("The call has waited too long. Nothing was done.");
    private static final ApiError NO_LOG =
            new ApiError.Validation("This server keeps no requests. Start it with --request-log.");
    private static final ApiError NO_OPERATOR =
            new ApiError.AccessDenied("Only an operator may read the requests of all accounts.");

    private final ApiHandler routers;
    private final Accounts accounts;
    private final Optional<RequestLog> log;
    private final Faults faults;
    private final boolean allowsReset;
    private final boolean seedsEachAccount;
    private final AccountQueues queues = new AccountQueues(this::handle);

    /** The accounts that are not to be seeded at their next request. */
    private final Set<String> begun = ConcurrentHashMap.newKeySet();

    public TestCallHandler(
            ApiHandler routers,
            Accounts accounts,
            Optional<RequestLog> log,
            Faults faults,
            EmbeddedConfig config) {
        this.routers = routers;
        this.accounts = accounts;
        this.log = log;
        this.faults = faults;
        this.allowsReset = config.allowsReset();
        this.seedsEachAccount = config.settings().get(Setting.SEED_EACH_ACCOUNT);
        begun.add(config.firstAccountId());
    }

    @Override
    public void handle(ApiCall call) {
        ApiRequest request = call.request();
        if (request instanceof OperatorRequest(_, TestCall<?> test) && !call.isDryRun()) {
            routers.handle(call.onError(OperatorRequest.NOT_FOR_TESTS, () -> serve(call, test)));
        } else if (request instanceof OperatorRequest
                || request instanceof RemoteRequest
                || call.isProbe()
                || call.isDryRun()) {
            routers.handle(call);
        } else if (isNew(call.caller().accountId())) {
            queues.holdFor(call, () -> seedForHeldRequests(call.caller().accountId()));
        } else if (!queues.holds(call)) {
            routers.handle(call);
        }
    }

    private boolean isNew(String accountId) {
        return seedsEachAccount && !begun.contains(accountId);
    }

    private void seedForHeldRequests(String accountId) throws InterruptedException {
        try {
            seedIfNew(accountId);
        } catch (ApiException e) {
            queues.takeHeld(accountId).forEach(call -> call.fail(e.error()));
        } catch (RuntimeException e) {
            queues.takeHeld(accountId).forEach(call -> call.fail(AccountQueues.FAILED));
            throw e;
        }
    }

    private void seedIfNew(String accountId) throws InterruptedException {
        if (isNew(accountId)) {
            queues.holdRequests(accountId);
            accounts.seedIfEmpty(accountId);
            begun.add(accountId);
        }
    }

    private void serve(ApiCall call, TestCall<?> test) {
        if (test instanceof TestCall.GetRequests get) {
            list(call, get);
        } else if (test instanceof TestCall.GetFaultReport get) {
            call.answer(new OperatorResponse<>(get, faults.report(call.caller().accountId())));
        } else if (allowsReset) {
            call.awaitsLeader(); // Its place goes to other requests.
            AtomicReference<ApiResponse> answer = new AtomicReference<>();
            queues.submit(
                    call.caller().accountId(),
                    () -> {
                        if (call.isOver()) {
                            throw new ApiException(TOO_LATE); // The next test may have begun.
                        }
                        answer.set(run(call.caller(), test));
                    },
                    error ->
                            error.ifPresentOrElse(
                                    call::fail,
                                    () -> call.answer(Objects.requireNonNull(answer.get()))));
        } else {
            call.fail(NO_RESET);
        }
    }

    private void list(ApiCall call, TestCall.GetRequests get) {
        if (log.isEmpty()) {
            call.fail(NO_LOG);
        } else if (get.allAccounts() && !call.caller().isOperator()) {
            call.fail(NO_OPERATOR);
        } else {
            Optional<String> account =
                    Optional.of(call.caller().accountId()).filter(_ -> !get.allAccounts());
            call.answer(new OperatorResponse<>(get, log.get().page(account, get.after())));
        }
    }

    private ApiResponse run(CallerIdentity caller, TestCall<?> test) throws InterruptedException {
        String id = caller.accountId();
        Runnable hold = () -> queues.holdRequests(id);
        return switch (test) {
            case TestCall.ResetAccount reset -> {
                accounts.reset(id, () -> begin(id));
                yield renewed(reset, id);
            }
            case TestCall.RestoreState restore -> {
                accounts.restore(id, restore.name(), () -> begin(id));
                yield renewed(restore, id);
            }
            case TestCall.DropAccount drop -> {
                accounts.drop(id, drop.keepStates(), hold);
                begun.remove(id);
                faults.drop(id);
                yield renewed(drop, id);
            }
            case TestCall.SaveState save -> {
                seedIfNew(id);
                hold.run();
                accounts.save(id, save.name());
                yield new OperatorResponse<>(save, accounts.describe(id));
            }
            case TestCall.DeleteState delete -> {
                // This can be refused, and a retry must still find the state.
                TestCall.TestAccount account = accounts.describe(id);
                accounts.deleteState(id, delete.name());
                yield new OperatorResponse<>(delete, account);
            }
            case TestCall.EmptyTable empty -> {
                seedIfNew(id);
                RegionalAccount account = accounts.in(id, caller.region());
                long deleted = account.empty(empty.tableName());
                faults.onEmptied(account.region().name(), account.table(empty.tableName()).id());
                yield new OperatorResponse<>(empty, new TestCall.EmptiedTable(deleted));
            }
            case TestCall.SetTime set -> {
                seedIfNew(id);
                Instant time = accounts.setTime(id, set, faults);
                yield new OperatorResponse<>(set, new TestCall.AccountTime(time));
            }
            case TestCall.SetFaults set -> new OperatorResponse<>(set, faults.set(id, set));
            case TestCall.InjectFault it -> new OperatorResponse<>(it, faults.inject(id, it));
            case TestCall.PauseIndex it ->
                    new OperatorResponse<>(
                            it, setPaused(caller, it.tableName(), it.indexName(), true));
            case TestCall.ResumeIndex it ->
                    new OperatorResponse<>(
                            it, setPaused(caller, it.tableName(), it.indexName(), false));
            case TestCall.GetRequests _, TestCall.GetFaultReport _ ->
                    throw new IllegalArgumentException("no work: " + test);
        };
    }

    private TestCall.AccountFaults setPaused(
            CallerIdentity caller, String table, String index, boolean isPaused)
            throws InterruptedException {
        seedIfNew(caller.accountId());
        RegionalAccount account = accounts.in(caller.accountId(), caller.region());
        return faults.setPaused(account.region().name(), account.table(table), index, isPaused);
    }

    /**
     * Holds the requests from now on. Until its triggers have ended, their functions may need the
     * account.
     */
    private void begin(String accountId) {
        queues.holdRequests(accountId);
        if (seedsEachAccount) {
            begun.add(accountId);
        }
    }

    private ApiResponse renewed(TestCall<TestCall.TestAccount> call, String accountId)
            throws InterruptedException {
        log.ifPresent(requests -> requests.forget(accountId));
        faults.reset(accountId);
        return new OperatorResponse<>(call, accounts.describe(accountId));
    }

    @Override
    public void close() {
        queues.close();
    }
}
