package dev.stator.reporter;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * Reports to Stator the success rate and latency that an application sees.
 *
 * <pre>{@code
 * DynamoDbClient.builder()
 *         .overrideConfiguration(c -> c.addExecutionInterceptor(new AvailabilityReporter("checkout")))
 * }</pre>
 *
 * <p>The counts travel in a header of one of the application's own requests, so the reporter has no
 * thread, connection or key. The server takes a report only if that request succeeds. Otherwise the
 * counts stay, and those of an outage arrive after it. Clients of one cluster and account may share
 * a reporter. Calls of other services pass untouched.
 */
public final class AvailabilityReporter implements ExecutionInterceptor {
    private static final String HEADER = "X-Stator-Report";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");
    private static final int SERVER_ERROR = 500;
    private static final List<String> READS =
            List.of(
                    "Get",
                    "BatchGet",
                    "TransactGet",
                    "Query",
                    "Scan",
                    "Search",
                    "Describe",
                    "List");
    private static final String SELECT = "SELECT";
    private static final ExecutionAttribute<Execution> EXECUTION =
            new ExecutionAttribute<>(AvailabilityReporter.class.getName());

    private final String application;
    private final long periodNanos;
    private final CallCounters counters = new CallCounters();
    private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());

    /** One call of the application, with all its retries. */
    private static final class Execution {
        final AvailabilityReporter owner;
        final boolean writes;
        final long startNanos = System.nanoTime();
        final AtomicBoolean hasEnded = new AtomicBoolean();
        volatile long @Nullable [] carried;

        Execution(AvailabilityReporter owner, boolean writes) {
            this.owner = owner;
            this.writes = writes;
        }
    }

    /** Reports every ten seconds. */
    public AvailabilityReporter(String application) {
        this(application, Duration.ofSeconds(10));
    }

    /**
     * @param application the name under which operators see the figures
     * @param period the least time between two reports
     * @throws IllegalArgumentException if the name or the period is not valid
     */
    public AvailabilityReporter(String application, Duration period) {
        if (!NAME.matcher(application).matches()) {
            throw new IllegalArgumentException(
                    "the name of an application has 1 to 64 letters, digits, '_', '-' and '.'");
        }
        if (period.isNegative() || period.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("the period must be from zero to one hour");
        }
        this.application = application;
        this.periodNanos = period.toNanos();
    }

    @Override
    public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
        String service = attributes.getAttribute(SdkExecutionAttribute.SERVICE_NAME);
        String operation = attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME);
        if (service != null
                && operation != null
                && service.toLowerCase(Locale.ROOT).startsWith("dynamodb")) {
            attributes.putAttribute(
                    EXECUTION, new Execution(this, !reads(operation, context.request())));
        }
    }

    private static boolean reads(String operation, SdkRequest request) {
        return operation.contains("Execute")
                ? selects(request)
                : READS.stream().anyMatch(operation::startsWith);
    }

    /** All statements of one request read, or all write, so the first one decides. */
    private static boolean selects(SdkPojo request) {
        for (var field : request.sdkFields()) {
            Object value = field.getValueOrDefault(request);
            if (field.memberName().equals("Statement") && value instanceof String statement) {
                return statement.stripLeading().regionMatches(true, 0, SELECT, 0, SELECT.length());
            }
            if (field.memberName().endsWith("Statements")
                    && value instanceof List<?> statements
                    && !statements.isEmpty()
                    && statements.get(0) instanceof SdkPojo first) {
                return selects(first);
            }
        }
        return false;
    }

    @Override
    public SdkHttpRequest modifyHttpRequest(
            Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
        Execution execution = own(attributes);
        long due = dueNanos.get();
        if (execution == null
                || execution.startNanos - due < 0
                || !dueNanos.compareAndSet(due, execution.startNanos + periodNanos)) {
            return context.httpRequest();
        }
        long[] counts = counters.take();
        String entries = CallCounters.entries(counts);
        if (entries.isEmpty()) {
            return context.httpRequest();
        }
        execution.carried = counts;
        return context.httpRequest().toBuilder().putHeader(HEADER, application + entries).build();
    }

    @Override
    public void afterExecution(Context.AfterExecution context, ExecutionAttributes attributes) {
        Execution execution = end(attributes);
        if (execution != null) {
            counters.count(execution.writes, false, System.nanoTime() - execution.startNanos);
        }
    }

    @Override
    public void onExecutionFailure(
            Context.FailedExecution context, ExecutionAttributes attributes) {
        Execution execution = end(attributes);
        if (execution == null) {
            return;
        }
        long[] carried = execution.carried;
        if (carried != null) {
            counters.restore(carried);
            dueNanos.set(System.nanoTime());
        }
        Throwable cause = context.exception();
        if (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (!(cause instanceof AbortedException || cause instanceof CancellationException)) {
            boolean isAnswer =
                    cause instanceof SdkServiceException refusal
                            && refusal.statusCode() < SERVER_ERROR;
            counters.count(execution.writes, !isAnswer, System.nanoTime() - execution.startNanos);
        }
    }

    /** Returns the call, unless it is another service's, or a second reporter has taken it. */
    private @Nullable Execution own(ExecutionAttributes attributes) {
        Execution execution = attributes.getAttribute(EXECUTION);
        return execution != null && execution.owner == this ? execution : null;
    }

    private @Nullable Execution end(ExecutionAttributes attributes) {
        Execution execution = own(attributes);
        return execution != null && !execution.hasEnded.getAndSet(true) ? execution : null;
    }
}
