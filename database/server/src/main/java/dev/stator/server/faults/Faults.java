package dev.stator.server.faults;

import dev.stator.api.catalogue.Operation;
import dev.stator.consumers.triggers.FunctionPort;
import dev.stator.interchange.json.Json;
import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.endpoint.requests.LoggedRequest;
import dev.stator.server.endpoint.requests.RequestLog;
import dev.stator.server.faults.kinds.FaultKind;
import dev.stator.server.faults.kinds.FaultRates;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The faults of one server: the plan of each account, and the calls with which tests change it. Any
 * thread may use it.
 */
public final class Faults {
    private static final Logger LOG = LoggerFactory.getLogger(Faults.class);

    /** Beyond this, the account that was used least recently returns to the server's settings. */
    static final int ACCOUNTS_MAX = 10_000;

    /** All accounts together may have so many waiting orders. */
    private static final int ORDERS_MAX = 10_000;

    private static final int TEST_NAME_LENGTH_MAX = 10_000;

    private final FaultPlan.Chances ofServer;
    private final Optional<RequestLog> log;
    private final long regionBytes;
    private final Map<String, RegionalFaults> regions = new ConcurrentHashMap<>();

    /** In the order of their use. */
    private final SequencedMap<String, FaultPlan> plans = new LinkedHashMap<>(16, 0.75f, true);

    /** Whether any account can get a fault. If not, a request takes no lock. */
    private volatile boolean isOn;

    /**
     * @param regionBytes see {@link RegionalFaults#RegionalFaults(long, LateExpiry)}
     */
    public Faults(Settings settings, Optional<RequestLog> log, long regionBytes) {
        this.ofServer =
                new FaultPlan.Chances(
                        settings.get(Setting.FAULTS),
                        settings.get(Setting.FAULT_SEED)
                                .orElseGet(() -> ThreadLocalRandom.current().nextInt(1_000_000)),
                        0,
                        settings.get(Setting.MAX_FAULTS_IN_A_ROW));
        this.log = log;
        this.regionBytes = regionBytes;
        this.isOn = !ofServer.rates().isNone();
    }

    /** Must be called for each region before its first request. */
    public void addRegion(String name, LateExpiry lateExpiry) {
        regions.put(name, new RegionalFaults(regionBytes, lateExpiry));
    }

    /** Returns the lines for the server's start. */
    public List<String> warnings() {
        return ofServer.rates().isNone()
                ? List.of()
                : List.of(
                        "faults are on, so requests fail on purpose. To get the same again, add --fault-seed "
                                + ofServer.seed());
    }

    /** Returns empty for a region that the server does not have. A single region has any name. */
    Optional<RegionalFaults> region(String name) {
        return regions.size() == 1
                ? Optional.of(regions.values().iterator().next())
                : Optional.ofNullable(regions.get(name));
    }

    /** Returns null if the account gets no faults. */
    @Nullable FaultPlan planOf(String accountId) {
        if (!isOn || accountId.equals(CanaryAccount.ID)) {
            return null;
        }
        synchronized (this) {
            return ofServer.rates().isNone() ? plans.get(accountId) : requirePlan(accountId);
        }
    }

    /** Returns false if the account has been reset or dropped since it had the plan. */
    synchronized boolean isCurrent(String accountId, FaultPlan plan) {
        return plan.equals(plans.get(accountId));
    }

    private synchronized FaultPlan requirePlan(String accountId) {
        FaultPlan plan =
                plans.computeIfAbsent(accountId, _ -> new FaultPlan(ofServer, newHistory()));
        isOn = true;
        if (plans.size() > ACCOUNTS_MAX) {
            Map.Entry<String, FaultPlan> oldest = plans.firstEntry();
            if (!oldest.getValue().chances().equals(ofServer)
                    || oldest.getValue().find(_ -> true).isPresent()) {
                LOG.warn(
                        "account {} loses its faults: {} accounts have been used since, and were not dropped",
                        oldest.getKey(),
                        ACCOUNTS_MAX);
            }
            drop(oldest.getKey());
        }
        return plan;
    }

    private FaultPlan.History newHistory() {
        return new FaultPlan.History(log.map(RequestLog::last).orElse(0L), new AtomicLong());
    }

    /** Forgets all about an account. */
    public synchronized void drop(String accountId) {
        if (plans.remove(accountId) != null) {
            regions.values().forEach(region -> region.pausedIndexes().resumeAll(accountId));
            isOn = !ofServer.rates().isNone() || !plans.isEmpty();
        }
    }

    /** Lets an account begin again with its rates and its seed. */
    public synchronized void reset(String accountId) {
        FaultPlan plan = plans.get(accountId);
        if (plan != null) {
            drop(accountId);
            FaultPlan renewed = requirePlan(accountId);
            renewed.set(plan.chances(), true);
            renewed.setHistory(plan.history());
        }
    }

    public synchronized TestCall.AccountFaults set(String accountId, TestCall.SetFaults call) {
        FaultPlan known = plans.get(accountId);
        FaultPlan.Chances old = known == null ? ofServer : known.chances();
        List<String> words = call.faults().map(it -> List.of(it.split(",", -1))).orElse(List.of());
        var changed =
                new FaultPlan.Chances(
                        Order.validated(() -> old.rates().with(words)),
                        call.seed().orElse(old.seed()),
                        call.testName().map(String::hashCode).orElse(old.testNameHash()),
                        call.maxInARow().orElse(old.maxInARow()));
        if (changed.seed() < 0 || changed.maxInARow() < 1) {
            throw ApiException.validation("Seed must be at least 0, and MaxInARow at least 1");
        }
        if (call.testName().orElse("").length() > TEST_NAME_LENGTH_MAX) {
            throw ApiException.validation(
                    "TestName has more than %d characters".formatted(TEST_NAME_LENGTH_MAX));
        }
        FaultPlan plan = requirePlan(accountId);
        // An order can have begun a delay of a kind that is off already.
        FaultRates named = FaultRates.NONE.with(List.of("all")).with(words);
        for (RegionalFaults region : regions.values()) {
            if (call.clear()) {
                region.pausedIndexes().resumeAll(accountId);
            }
            if (named.of(FaultKind.LATE_EXPIRY) == 0) {
                region.lateExpiry().end(plan);
            }
            if (named.of(FaultKind.SLOW_TABLE) == 0) {
                region.slowTables().releaseAll(plan.id());
            }
        }
        if (call.clear()) {
            plan.clearOrders();
        }
        if (call.testName().isPresent()) {
            plan.setHistory(newHistory());
        }
        plan.set(changed, call.seed().isPresent() || call.testName().isPresent());
        return plan.described();
    }

    public synchronized TestCall.AccountFaults inject(String accountId, TestCall.InjectFault call) {
        Order order = new Order(call);
        if (plans.values().stream().mapToInt(FaultPlan::waitingOrders).sum() >= ORDERS_MAX) {
            throw new ApiException(
                    new ApiError.LimitExceeded(
                            ORDERS_MAX
                                    + " faults of all accounts still wait for a request. Drop some accounts."));
        }
        FaultPlan plan = requirePlan(accountId);
        plan.add(order);
        return plan.described();
    }

    /** Pauses a global index, or lets it catch up. */
    public TestCall.AccountFaults setPaused(
            String region, TableDescriptor table, String indexName, boolean isPaused) {
        SecondaryIndex.Global index =
                table.schema().globalSecondaryIndexes().stream()
                        .filter(each -> each.name().equals(indexName))
                        .filter(each -> each.state().status() != IndexStatus.CREATING)
                        .findFirst()
                        .orElseThrow(() ->
                                ApiException.validation(
                                        "Table %s has no ACTIVE global secondary index of that name"
                                                .formatted(table.name())));
        FaultPlan plan = requirePlan(table.accountId());
        PausedIndexes indexes = region(region).orElseThrow().pausedIndexes();
        if (isPaused) {
            indexes.pause(table, index);
        } else {
            indexes.resume(index);
        }
        return plan.described();
    }

    /** Returns what a failing test prints. */
    public TestCall.FaultReport report(String accountId) {
        FaultPlan plan;
        synchronized (this) {
            plan = plans.get(accountId);
        }
        if (plan == null) {
            return new TestCall.FaultReport(List.of());
        }
        FaultPlan.History history = plan.history();
        return FaultReport.of(
                plan.described(),
                history.injected().get(),
                log.map(it -> it.withFaults(accountId, history.afterRequest())));
    }

    /** May keep the items of a table that are about to expire, since a test moves the time. */
    public void beforeTimeMoves(String region, TableDescriptor table) {
        RegionalFaults faults = region(region).orElseThrow();
        if (LateExpiry.expires(table)) {
            faults.oldVersions().forget(table.id()); // They would outlive the items.
        }
        occasion(table.accountId(), region, Operation.SET_TIME.wireName(), table.name())
                .ifPresent(it -> faults.lateExpiry().consider(table, it));
    }

    /** Keeps the old items of a table that a test has emptied from being read. */
    public void onEmptied(String region, TableId table) {
        RegionalFaults faults = region(region).orElseThrow();
        faults.oldVersions().forget(table);
        faults.pausedIndexes().catchUp(table);
    }

    /**
     * Returns an occasion that is no request of the application. A fault gets an entry of its own
     * among the recent requests.
     */
    Optional<Occasion> occasion(String accountId, String region, String operation, String table) {
        FaultPlan plan = planOf(accountId);
        if (plan == null) {
            return Optional.empty();
        }
        Consumer<TestCall.Fault> record =
                fault -> {
                    String body = "{\"TableName\":%s}".formatted(new Json.Text(table).serialize());
                    var entry =
                            new LoggedRequest(
                                    accountId,
                                    region,
                                    operation,
                                    StandardCharsets.UTF_8.encode(body));
                    entry.add(fault);
                    entry.setEnd(200, 0);
                    log.ifPresent(requests -> requests.add(entry));
                };
        Occasion occasion = new Occasion(plan, operation, record);
        occasion.addTable(table);
        return Optional.of(occasion);
    }

    /** Returns a port to the functions of triggers that delivers some batches twice. */
    public FunctionPort duplicating(FunctionPort functions) {
        return new DuplicatingPort(functions, this);
    }
}
