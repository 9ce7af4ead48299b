package dev.stator.testing;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Provides the accounts of {@link StatorTest}. */
final class AccountExtension
        implements ParameterResolver, AfterEachCallback, InvocationInterceptor {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(AccountExtension.class);

    /** The servers, by their flags. */
    private static final Map<List<String>, URI> SERVERS = new ConcurrentHashMap<>();

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == StatorAccount.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (context.getTestMethod().isEmpty()) {
            throw new ParameterResolutionException(
                    "A StatorAccount belongs to one test. Make it a parameter of the test, or of a @BeforeEach method.");
        }
        ExtensionContext.Store store = context.getStore(NAMESPACE);
        StatorAccount account = store.get(StatorAccount.class, StatorAccount.class);
        if (account == null) {
            StatorTest settings = settingsOf(context);
            account = newAccount(settings);
            store.put(StatorAccount.class, account);
            if (!settings.faults().isEmpty()) {
                account.call(
                        "SetFaults",
                        Map.of("Faults", settings.faults(), "TestName", context.getUniqueId()));
            }
        }
        return account;
    }

    /** Returns the annotation of the innermost class that has one. */
    private static StatorTest settingsOf(ExtensionContext context) {
        return context.getTestClass()
                .flatMap(type -> AnnotationSupport.findAnnotation(type, StatorTest.class))
                .orElseGet(() -> settingsOf(context.getParent().orElseThrow()));
    }

    private static StatorAccount newAccount(StatorTest settings) {
        List<String> flags = new ArrayList<>();
        if (!settings.seed().isEmpty()) {
            flags.add("--seed=" + Path.of(settings.seed()).toAbsolutePath().normalize());
        }
        if (settings.regions().length > 0) {
            flags.add("--regions=" + String.join(",", settings.regions()));
        }
        if (!settings.lambdaEndpoint().isEmpty()) {
            flags.add("--lambda-endpoint=" + settings.lambdaEndpoint());
        }
        return StatorAccount.next(
                SERVERS.computeIfAbsent(flags, HostProcess.ofAccounts()::startCluster),
                settings.regions().length > 0 ? settings.regions()[0] : "us-east-1");
    }

    @Override
    public void afterEach(ExtensionContext context) {
        StatorAccount account =
                context.getStore(NAMESPACE).remove(StatorAccount.class, StatorAccount.class);
        if (account != null) {
            context.getExecutionException().ifPresent(failure -> addFaults(account, failure));
            account.drop();
        }
    }

    /** A dynamic test has the account of its factory, and no afterEach of its own. */
    @Override
    public void interceptDynamicTest(
            Invocation<@Nullable Void> invocation,
            DynamicTestInvocationContext test,
            ExtensionContext context)
            throws Throwable {
        try {
            invocation.proceed();
        } catch (Throwable failure) {
            StatorAccount account =
                    context.getStore(NAMESPACE).get(StatorAccount.class, StatorAccount.class);
            if (account != null) {
                addFaults(account, failure);
            }
            throw failure;
        }
    }

    /** Every report of a failure shows what it has suppressed. */
    private static void addFaults(StatorAccount account, Throwable failure) {
        String report = account.faultReport();
        if (!report.isEmpty()) {
            StatorException faults = new StatorException(report);
            faults.setStackTrace(new StackTraceElement[0]);
            failure.addSuppressed(faults);
        }
    }
}
