package dev.stator.server.endpoint.http;

import dev.stator.protocol.items.Tenant;
import dev.stator.server.security.sts.Sessions;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The account that sends the present request of a connection, as far as its head tells. Owned by
 * the connection's event loop.
 *
 * <p>A body takes memory before its signature can be verified. So the account is first the one that
 * the access key claims. Until a signature of that key was verified on this connection, memory is
 * held apart from the account's own: a wrong secret does not use up the share of the right one.
 */
final class RequestSender {
    /** Stands for all requests that name no known access key in their headers. */
    static final long UNKNOWN = Long.MAX_VALUE;

    private static final String CREDENTIAL = "Credential=";
    private static final Pattern KEY = Pattern.compile(CREDENTIAL + "([^/]{1,128}+)/");

    private final Function<String, Optional<String>> accountOfKey;
    private final BufferBudget budget;
    private final LongConsumer onVerified;

    /** The last header Authorization up to the end of its access key, or null. */
    private @Nullable String credentialPrefix;

    private long account = UNKNOWN;
    private boolean isVerified;
    private BufferBudget.AccountShare memory;

    /**
     * @param onVerified is told the account when another access key has been verified
     */
    RequestSender(
            Function<String, Optional<String>> accountOfKey,
            BufferBudget budget,
            LongConsumer onVerified) {
        this.accountOfKey = accountOfKey;
        this.budget = budget;
        this.onVerified = onVerified;
        this.memory = budget.of(~UNKNOWN);
    }

    /** The head of the next request has arrived. */
    void begin(HttpRequest request) {
        String header = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
        if (credentialPrefix != null && header.startsWith(credentialPrefix)) {
            return;
        }
        int start = header.indexOf(CREDENTIAL);
        int end = start < 0 ? -1 : header.indexOf('/', start);
        credentialPrefix = end < 0 ? null : header.substring(0, end + 1);
        account =
                end < 0
                        ? UNKNOWN
                        : accountOfKey
                                .apply(header.substring(start + CREDENTIAL.length(), end))
                                .map(Tenant::accountOf)
                                .orElse(UNKNOWN);
        isVerified = false;
        memory = budget.of(~account);
    }

    /**
     * Returns the access key that a request claims, if the server has or may have issued it. Any
     * thread may call.
     */
    @Nullable String knownKeyOf(HttpRequest request) {
        Matcher key = KEY.matcher(request.headers().get(HttpHeaderNames.AUTHORIZATION, ""));
        return key.find()
                        && (Sessions.isId(key.group(1))
                                || accountOfKey.apply(key.group(1)).isPresent())
                ? key.group(1)
                : null;
    }

    /** The signature of the present request is right, and is of this account. */
    void setVerified(String accountId) {
        if (!isVerified) {
            isVerified = true;
            account = Tenant.accountOf(accountId);
            memory = budget.of(account);
            onVerified.accept(account);
        }
    }

    boolean isVerified() {
        return isVerified;
    }

    long account() {
        return account;
    }

    /** Returns the part of the budget from which the present request takes. */
    BufferBudget.AccountShare memory() {
        return memory;
    }
}
