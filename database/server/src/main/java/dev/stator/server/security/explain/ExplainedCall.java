package dev.stator.server.security.explain;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.admin.PolicyCall.ExplainAccess;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.Principal;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Caller;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.server.endpoint.json.ParseMemory;
import dev.stator.server.security.sts.Sessions;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the principal, the request and the connection from an operator's ExplainAccess call. Its
 * methods throw an {@code ApiException} for invalid input.
 */
public record ExplainedCall(ExplainAccess query) {
    private static final int REQUEST_BYTES_MAX = 1 << 20;
    private static final int SESSION_TAGS_MAX = 50;

    private static final Pattern SESSION =
            Pattern.compile("arn:aws:sts::\\d{12}:assumed-role/[^/]+/(.+)");

    public ApiRequest request(ApiJson json) {
        return request(json, _ -> _ -> {});
    }

    /**
     * @param memory returns the memory budget for parsing a body of the given length
     */
    public ApiRequest request(ApiJson json, IntFunction<ParseMemory> memory) {
        Operation operation =
                Arrays.stream(Operation.values())
                        .filter(each -> each.wireName().equals(query.operation()))
                        .filter(each ->
                                each.isOfLambda() || Operation.forTarget(each.target()).isPresent())
                        .findFirst()
                        .orElseThrow(() ->
                                ApiException.validation(
                                        "Operation must name an operation that policies decide on, such as GetItem"));
        byte[] body = query.request().getBytes(UTF_8);
        if (body.length > REQUEST_BYTES_MAX || !json.isWellFormed(body, 0, body.length)) {
            throw ApiException.validation(
                    "Request must be JSON of at most " + REQUEST_BYTES_MAX + " bytes");
        }
        return json.read(operation, body, 0, body.length, memory.apply(body.length));
    }

    public Caller.Connection connection(Caller.Connection fallback) {
        return new Caller.Connection(
                query.sourceIp()
                        .map(ip -> InetAddress.ofLiteral(ip).getHostAddress())
                        .orElse(fallback.sourceIp()),
                query.secureTransport().orElse(fallback.isSecure()),
                query.sourceIp().isPresent() || fallback.isOfClient());
    }

    /**
     * @param users returns the principals that an access key ID or an ARN stands for
     */
    public Principal principal(Sessions sessions, Function<String, List<Principal>> users) {
        Matcher session = SESSION.matcher(query.principal());
        return sessions.principalOf(
                        query.principal(),
                        session.matches() ? session.group(1) : "session",
                        query.subject().orElse(""),
                        query.sessionPolicy().orElse(""),
                        sessionTags())
                .orElseGet(() -> user(users.apply(query.principal())));
    }

    private Principal user(List<Principal> named) {
        if (named.size() != 1) {
            throw ApiException.validation(
                    named.isEmpty()
                            ? "The credentials have no such access key, user or role"
                            : "The keys of this user have different rights: name one of them");
        }
        if (query.sessionPolicy().isPresent()
                || query.subject().isPresent()
                || !query.sessionTags().isEmpty()) {
            throw ApiException.validation(
                    "Only a role has a session policy, session tags or a subject");
        }
        return named.getFirst();
    }

    private Map<String, String> sessionTags() {
        Map<String, String> tags = new HashMap<>();
        for (String tag : query.sessionTags()) {
            String[] parts = tag.split("=", 2);
            if (parts.length < 2 || tags.size() == SESSION_TAGS_MAX) {
                throw ApiException.validation(
                        "SessionTags takes up to " + SESSION_TAGS_MAX + " of the form KEY=VALUE");
            }
            tags.put(parts[0], parts[1]);
        }
        return tags;
    }
}
