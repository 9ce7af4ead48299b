package dev.stator.server.endpoint.http;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Router;
import dev.stator.router.routing.TimedCall;
import dev.stator.router.routing.UsedRoute;
import dev.stator.server.endpoint.json.ParseMemory;
import dev.stator.server.security.signature.CallerIdentity;
import io.netty.channel.EventLoop;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed request that awaits its answer. Any thread may give a response or an error, and the
 * first one counts. Later ones are dropped, as is an answer that comes after the deadline or after
 * the client has disconnected.
 */
public class ApiCall implements Router.Requester {
    /** What a request gets that {@linkplain #failOnPurpose fails on purpose}. */
    public static final ApiError INJECTED_ERROR = HttpResponses.INTERNAL_ERROR;

    /** The SDKs count the attempts of a request in a header, as in "attempt=2; max=3". */
    private static final Pattern ATTEMPT = Pattern.compile("attempt=([0-9]{1,9})");

    private final ApiRequest request;
    private final CallerIdentity caller;
    private final Exchange exchange;
    private final boolean isProbe;

    ApiCall(ApiRequest request, CallerIdentity caller, Exchange exchange) {
        this(request, caller, exchange, false);
    }

    private ApiCall(ApiRequest request, CallerIdentity caller, Exchange exchange, boolean isProbe) {
        this.request = request;
        this.caller = caller;
        this.exchange = exchange;
        this.isProbe = isProbe;
        exchange.audit().onBegin(request, caller);
    }

    /** Creates a further call within the same HTTP request. */
    protected ApiCall(ApiCall outer, ApiRequest request, CallerIdentity caller) {
        this.request = request;
        this.caller = caller;
        this.exchange = outer.exchange;
        this.isProbe = outer.isProbe;
    }

    static ApiCall probe(ApiRequest request, CallerIdentity caller, Exchange exchange) {
        return new ApiCall(request, caller, exchange, true);
    }

    /** Returns a call that applies the function to its answer. This call must not be a dry run. */
    public ApiCall mapAnswer(UnaryOperator<ApiResponse> change) {
        return new ApiCall(this, request, caller) {
            @Override
            public void answer(ApiResponse response) {
                super.answer(change.apply(response));
            }
        };
    }

    /** Returns a call that runs the action in place of one error. It must not be a dry run. */
    public ApiCall onError(ApiError expected, Runnable action) {
        return new ApiCall(this, request, caller) {
            @Override
            public void fail(ApiError error) {
                if (error.equals(expected)) {
                    action.run();
                } else {
                    super.fail(error);
                }
            }
        };
    }

    ParseMemory parseMemory(int textBytes) {
        return exchange.reservation().forParsing(textBytes);
    }

    public ApiRequest request() {
        return request;
    }

    /** Returns what the router is to run for the request. */
    public ApiRequest requestToRun() {
        return request;
    }

    /** Returns false for a probe, and for a call of an operator or of the console. */
    public boolean isOfApplication() {
        return !isProbe && RequestLogging.isOfApplication(exchange.head());
    }

    /** Returns which attempt of its SDK the request is, from 1. */
    public int attempt() {
        Matcher found = ATTEMPT.matcher(exchange.head().headers().get("amz-sdk-request", ""));
        return found.find() ? Integer.parseInt(found.group(1)) : 1;
    }

    /** Lists a fault with the request, among the recent ones. */
    public void addFault(TestCall.Fault fault) {
        exchange.addFault(fault);
    }

    /** Answers 500, which counts as no failure of the server. Runs in the event loop. */
    public void failOnPurpose() {
        exchange.accounting().onFailingOnPurpose();
        exchange.fail(INJECTED_ERROR);
    }

    /** Has the answer sent late. Runs in the event loop, before the answer. */
    public void delayAnswer(int millis) {
        exchange.delayResponse(millis);
    }

    /** Closes the connection in place of an answer. Runs in the event loop. */
    public void disconnect() {
        exchange.disconnect();
    }

    /**
     * Returns whether this is a readiness probe, for which any response means that requests can be
     * served.
     */
    public boolean isProbe() {
        return isProbe;
    }

    /** Returns whether the client has left, or has had an error for waiting too long. */
    public boolean isOver() {
        return exchange.isOver() || hasLeft();
    }

    public CallerIdentity caller() {
        return caller;
    }

    public Caller.Connection connection() {
        return exchange.head().source();
    }

    /**
     * Counts the call for the region of this index, where one port serves several. The default is
     * the first.
     */
    public void setRegion(int index) {
        exchange.accounting().setRegion(index);
    }

    /** Returns the ID that the client receives: 52 letters and digits. */
    String requestId() {
        return exchange.head().requestId().toString();
    }

    LoopContext loop() {
        return exchange.loop();
    }

    /** Returns the index of the connection's event loop, from 0. */
    public int eventLoopIndex() {
        return loop().index();
    }

    /** The event loop of the connection. */
    public EventLoop eventLoop() {
        return loop().eventLoop();
    }

    /** Has the response name nodes and routes, if the client asks for them. */
    public void offerRoutes(PublishedNodes nodes) {
        RoutingHeaders routing = exchange.routing();
        if (routing != null && !isProbe) { // A probe needs no key.
            routing.offer(nodes);
        }
    }

    @Override
    public @Nullable Consumer<UsedRoute> routeListener() {
        RoutingHeaders routing = exchange.routing();
        return routing == null ? null : routing::setRoute;
    }

    @Override
    public void uses(String tableName, @Nullable TableDescriptor found) {
        exchange.accounting().measured().addTable(tableName);
        exchange.audit().onTableUse(request, tableName, found);
    }

    @Override
    public boolean reserve(long bytes) {
        return exchange.reservation().tryReserve(bytes);
    }

    @Override
    public boolean hasLeft() {
        return exchange.isAbandoned();
    }

    @Override
    public boolean meetsOverload() {
        return loop().scheduler().isOverloaded();
    }

    @Override
    public void decided(AccessRequest part, Decision decision, boolean isEnforced) {
        exchange.audit().onDecision(request, part, decision, isEnforced);
    }

    @Override
    public boolean isDryRun() {
        return false;
    }

    @Override
    public void charge(long costNanos) {
        exchange.accounting().charge(costNanos);
    }

    @Override
    public void called(TimedCall call) {
        exchange.accounting().onCall(call);
    }

    @Override
    public void consumed(ConsumedUnits units) {
        exchange.consumed(units);
    }

    @Override
    public void awaitsLeader() {
        exchange.accounting().leaveWindow();
    }

    @Override
    public void answer(ApiResponse response) {
        exchange.answer(response);
    }

    @Override
    public void fail(ApiError error) {
        exchange.fail(error);
    }
}
