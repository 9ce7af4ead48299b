package dev.stator.server.endpoint.http;

import dev.stator.protocol.items.Tenant;
import dev.stator.server.network.inbound.HttpHead;
import dev.stator.server.security.sts.Sessions;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The account that sends a connection's current request, according to the request's head. Owned by
 * the connection's event loop.
 *
 * <p>A body takes memory before its signature can be verified. So a sender starts as unverified,
 * with the account of the access key that the request names. It becomes verified with the first
 * valid signature, and stays so until a request names another key. An unverified sender's memory is
 * counted separately, so a wrong secret cannot use up the account's share.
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
     * @param onVerified receives the account when another access key has been verified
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

    /** Reads the access key from the head of the next request. */
    void begin(HttpHead request) {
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
    @Nullable String knownKeyOf(HttpHead request) {
        Matcher key = KEY.matcher(request.headers().get(HttpHeaderNames.AUTHORIZATION, ""));
        return key.find()
                        && (Sessions.isId(key.group(1))
                                || accountOfKey.apply(key.group(1)).isPresent())
                ? key.group(1)
                : null;
    }

    /** Records that the current request has a valid signature of this account. */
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

    /** Returns the share of the budget that the current request uses. */
    BufferBudget.AccountShare memory() {
        return memory;
    }
}
