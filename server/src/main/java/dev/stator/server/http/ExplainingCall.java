package dev.stator.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.core.metering.RequestOutcome;
import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.admin.OperatorRequest;
import dev.stator.core.operations.admin.OperatorResponse;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.routing.Caller;
import dev.stator.core.routing.Router;
import dev.stator.model.admin.PolicyCall.AccessExplanation;
import dev.stator.model.admin.PolicyCall.ConsultedKey;
import dev.stator.model.admin.PolicyCall.ExplainAccess;
import dev.stator.model.admin.PolicyCall.ExplainedAction;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Explanation;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.TableDescriptor;
import dev.stator.server.auth.CallerIdentity;
import dev.stator.server.auth.SigV4Verifier;
import dev.stator.server.json.ApiJson;
import dev.stator.server.sts.Sessions;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An ExplainAccess. It passes the router first, which only decides whether its caller may ask. Then
 * the request to explain takes the same way, as a dry run of the principal that it names.
 */
final class ExplainingCall extends ApiCall {
    private static final int REQUEST_BYTES_MAX = 1 << 20;
    private static final int SESSION_TAGS_MAX = 50;

    /** Of the keys' values and the lines on statements. Later actions are told without them. */
    private static final int DETAIL_CHARS_MAX = 1 << 20;

    private static final Pattern SESSION =
            Pattern.compile("arn:aws:sts::(\\d{12}):assumed-role/([^/]+)/(.+)");

    /** Stands before a handler, and passes every other call on as it is. */
    record Door(
            ApiJson json, SigV4Verifier verifier, Supplier<Sessions> sessions, ApiHandler handler)
            implements ApiHandler {
        @Override
        public void handle(ApiCall call) {
            handler.handle(
                    call.request() instanceof OperatorRequest(_, ExplainAccess asked)
                            ? new ExplainingCall(call, asked, this)
                            : call);
        }

        @Override
        public long roundTripNanos() {
            return handler.roundTripNanos();
        }

        @Override
        public Optional<ApiError> healthError() {
            return handler.healthError();
        }
    }

    private final ExplainAccess asked;
    private final Door door;

    private ExplainingCall(ApiCall call, ExplainAccess asked, Door door) {
        super(call, call.request(), call.caller());
        this.asked = asked;
        this.door = door;
    }

    /** The caller may ask. The router must not be entered again from within this call. */
    @Override
    public void answer(ApiResponse allowed) {
        eventLoop()
                .execute(() -> {
                    try {
                        Principal principal = principal();
                        CallerIdentity signer =
                                new CallerIdentity(
                                        principal.accountId(),
                                        principal.name(),
                                        caller().region(),
                                        principal.isOperator(),
                                        principal);
                        door.handler.handle(
                                new DryRun(explained(), signer, principal.arn(), source()));
                    } catch (ApiException refused) {
                        fail(refused.error());
                    } catch (IllegalArgumentException wrong) {
                        fail(ApiException.validation(String.valueOf(wrong.getMessage())).error());
                    }
                });
    }

    private ApiRequest explained() {
        Operation operation =
                Arrays.stream(Operation.values())
                        .filter(each -> each.wireName().equals(asked.operation()))
                        .filter(each ->
                                each.isOfLambda() || Operation.forTarget(each.target()).isPresent())
                        .findFirst()
                        .orElseThrow(() ->
                                ApiException.validation(
                                        "Operation must name an operation that policies decide on, such as GetItem"));
        byte[] body = asked.request().getBytes(UTF_8);
        if (body.length > REQUEST_BYTES_MAX || !door.json.isWellFormed(body, 0, body.length)) {
            throw ApiException.validation(
                    "Request must be JSON of at most " + REQUEST_BYTES_MAX + " bytes");
        }
        return door.json.read(operation, body, 0, body.length, parseMemory(body.length));
    }

    private Caller.Connection source() {
        return new Caller.Connection(
                asked.sourceIp()
                        .map(ip -> InetAddress.ofLiteral(ip).getHostAddress())
                        .orElse(connection().sourceIp()),
                asked.secureTransport().orElse(connection().isSecure()),
                asked.sourceIp().isPresent() || connection().isOfClient());
    }

    private Principal principal() {
        Matcher session = SESSION.matcher(asked.principal());
        boolean isNamed = session.matches();
        return door.sessions
                .get()
                .principalOf(
                        isNamed
                                ? "arn:aws:iam::" + session.group(1) + ":role/" + session.group(2)
                                : asked.principal(),
                        isNamed ? session.group(3) : "session",
                        asked.subject().orElse(""),
                        asked.sessionPolicy().orElse(""),
                        sessionTags())
                .orElseGet(this::user);
    }

    private Principal user() {
        List<Principal> named = door.verifier.principalsNamed(asked.principal());
        if (named.size() != 1) {
            throw ApiException.validation(
                    named.isEmpty()
                            ? "The credentials have no such access key, user or role"
                            : "The keys of this user have different rights: name one of them");
        }
        if (asked.sessionPolicy().isPresent()
                || asked.subject().isPresent()
                || !asked.sessionTags().isEmpty()) {
            throw ApiException.validation(
                    "Only a role has a session policy, session tags or a subject");
        }
        return named.getFirst();
    }

    private Map<String, String> sessionTags() {
        Map<String, String> tags = new HashMap<>();
        for (String tag : asked.sessionTags()) {
            String[] parts = tag.split("=", 2);
            if (parts.length < 2 || tags.size() == SESSION_TAGS_MAX) {
                throw ApiException.validation(
                        "SessionTags takes up to " + SESSION_TAGS_MAX + " of the form KEY=VALUE");
            }
            tags.put(parts[0], parts[1]);
        }
        return tags;
    }

    private void finish(AccessExplanation explanation) {
        super.answer(new OperatorResponse<>(asked, explanation));
    }

    /** Collects the router's decisions. It counts for no table, and its denials are no refusals. */
    private final class DryRun extends ApiCall {
        private final String principalArn;
        private final Caller.Connection source;

        /** A request that starts again is decided again. */
        private final Set<ExplainedAction> actions = new LinkedHashSet<>();

        private long detailChars;

        DryRun(
                ApiRequest request,
                CallerIdentity signer,
                String principalArn,
                Caller.Connection source) {
            super(ExplainingCall.this, request, signer);
            this.principalArn = principalArn;
            this.source = source;
        }

        @Override
        public boolean isDryRun() {
            return true;
        }

        @Override
        public Caller.Connection connection() {
            return source;
        }

        @Override
        public void uses(String tableName, @Nullable TableDescriptor found) {}

        @Override
        public void decided(AccessRequest part, Decision decision, boolean isEnforced) {
            List<ConsultedKey> keys = new ArrayList<>();
            List<String> unmatched = List.of("no details: the answer would be too large");
            if (detailChars < DETAIL_CHARS_MAX) {
                Explanation explanation = Explanation.of(part);
                explanation
                        .keys()
                        .forEach((name, values) -> keys.add(new ConsultedKey(name, values)));
                unmatched = explanation.unmatched();
                detailChars += explanation.toString().length();
            }
            actions.add(
                    new ExplainedAction(
                            part.action(),
                            part.resource(),
                            decision.effect().name(),
                            isEnforced,
                            decision.reason(part),
                            keys,
                            unmatched));
        }

        @Override
        public void answer(ApiResponse response) {
            fail(Router.DRY_RUN_ENDED);
        }

        @Override
        public void fail(ApiError error) {
            boolean hasPassed = error.equals(Router.DRY_RUN_ENDED);
            if (!hasPassed && RequestOutcome.of(error) != RequestOutcome.REFUSED) {
                ExplainingCall.this.fail(error);
            } else {
                finish(
                        new AccessExplanation(
                                principalArn,
                                List.copyOf(actions),
                                hasPassed ? Optional.empty() : Optional.of(error.message())));
            }
        }
    }
}
