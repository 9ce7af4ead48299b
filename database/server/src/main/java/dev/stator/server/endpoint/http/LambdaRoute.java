package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.interchange.json.Json;
import dev.stator.model.error.ApiException;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A route of Lambda's REST API, with the name of the member that ends its path, if any. */
record LambdaRoute(
        Operation operation,
        HttpMethod method,
        Pattern path,
        String member,
        HttpResponseStatus success) {

    private static final Pattern ALL = route("/2015-03-31/event-source-mappings/?");
    private static final Pattern ONE = route("/2015-03-31/event-source-mappings/([^/?]+)");
    private static final Pattern TAGS = route("/2017-03-31/tags/([^/?]+)");

    private static final List<LambdaRoute> ROUTES =
            List.of(
                    of(Operation.CREATE_EVENT_SOURCE_MAPPING, HttpMethod.POST, ALL, "", 202),
                    of(Operation.LIST_EVENT_SOURCE_MAPPINGS, HttpMethod.GET, ALL, "", 200),
                    of(Operation.GET_EVENT_SOURCE_MAPPING, HttpMethod.GET, ONE, "UUID", 200),
                    of(Operation.UPDATE_EVENT_SOURCE_MAPPING, HttpMethod.PUT, ONE, "UUID", 202),
                    of(Operation.DELETE_EVENT_SOURCE_MAPPING, HttpMethod.DELETE, ONE, "UUID", 202),
                    of(Operation.LAMBDA_LIST_TAGS, HttpMethod.GET, TAGS, "Resource", 200),
                    of(Operation.LAMBDA_TAG_RESOURCE, HttpMethod.POST, TAGS, "Resource", 204),
                    of(Operation.LAMBDA_UNTAG_RESOURCE, HttpMethod.DELETE, TAGS, "Resource", 204));

    private static Pattern route(String path) {
        return Pattern.compile(path + "(?:\\?.*)?", Pattern.DOTALL);
    }

    private static LambdaRoute of(
            Operation operation, HttpMethod method, Pattern path, String member, int success) {
        return new LambdaRoute(
                operation, method, path, member, HttpResponseStatus.valueOf(success));
    }

    static Optional<LambdaRoute> find(HttpMethod method, RequestTarget target) {
        return ROUTES.stream()
                .filter(it -> it.method.equals(method))
                .filter(it -> it.path.matcher(target.pathAndQuery()).matches())
                .findFirst();
    }

    static HttpResponseStatus successOf(Operation operation) {
        return ROUTES.stream()
                .filter(it -> it.operation == operation)
                .findFirst()
                .orElseThrow()
                .success;
    }

    /** Returns the members in the path and the query, as a body would have them. */
    List<Json.Member> members(RequestTarget target) {
        List<Json.Member> members = new ArrayList<>();
        try {
            QueryStringDecoder.builder()
                    .semicolonIsNormalChar(true)
                    .build(target.pathAndQuery())
                    .parameters()
                    .forEach((name, values) -> {
                        if (!name.startsWith("X-Amz-")) { // These parameters hold a signature.
                            members.add(parameter(name, values));
                        }
                    });
            Matcher parts = path.matcher(target.pathAndQuery());
            if (!member.isEmpty() && parts.matches()) {
                String value = new QueryStringDecoder(parts.group(1)).path();
                members.add(new Json.Member(member, new Json.Text(value)));
            }
        } catch (IllegalArgumentException _) {
            throw ApiException.validation("A percent sign in the URL begins no valid code");
        }
        return members;
    }

    private static Json.Member parameter(String name, List<String> values) {
        if (name.equals("tagKeys")) {
            return new Json.Member(
                    "TagKeys", new Json.Arr(values.stream().<Json>map(Json.Text::new).toList()));
        }
        if (values.size() > 1) {
            throw ApiException.validation("The query has " + name + " more than once");
        }
        String value = values.getFirst();
        return new Json.Member(
                name, name.equals("MaxItems") ? new Json.Raw(value) : new Json.Text(value));
    }
}
