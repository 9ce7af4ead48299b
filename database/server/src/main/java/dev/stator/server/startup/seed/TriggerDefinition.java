package dev.stator.server.startup.seed;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.server.endpoint.json.ApiJson;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/**
 * An event source mapping that a seed creates. Only the names in its ARNs count, since the table's
 * stream has no ARN yet.
 *
 * @param origin the file that declares it, for messages
 * @param members the members of its CreateEventSourceMapping request
 * @param queue the ARN or the name of a template's failure queue, which the server may lack
 */
record TriggerDefinition(
        String origin, String table, String function, ObjectNode members, Optional<String> queue) {
    static final String SOURCE = "EventSourceArn";
    static final String FUNCTION = "FunctionName";

    private static final Pattern TABLE_ARN =
            Pattern.compile("arn:[^:]*:dynamodb:[^/]*:table/([^/]+)(/stream/.*)?");

    TriggerDefinition {
        function = function.replaceFirst("^.*?:function:", "");
    }

    /** Reads a request, whose source may also be a table's name or ARN. */
    static TriggerDefinition ofRequest(String origin, ObjectNode request) {
        String source = request.path(SOURCE).asString("");
        String function = request.path(FUNCTION).asString("");
        return new TriggerDefinition(
                origin, tableOf(source).orElse(source), function, request, Optional.empty());
    }

    /** Returns the trigger's unique name, which cannot collide with a table's. */
    String name() {
        return table + " to " + function;
    }

    /** Returns a copy with this failure destination. */
    TriggerDefinition sendingTo(String queueArn) {
        ObjectNode more = members.deepCopy();
        more.putObject("DestinationConfig").putObject("OnFailure").put("Destination", queueArn);
        return new TriggerDefinition(origin, table, function, more, Optional.empty());
    }

    ApiRequest request(String streamArn) {
        ObjectNode request = members.deepCopy().put(SOURCE, streamArn).put(FUNCTION, function);
        byte[] text = request.toString().getBytes(StandardCharsets.UTF_8);
        return new ApiJson().read(Operation.CREATE_EVENT_SOURCE_MAPPING, text, 0, text.length);
    }

    /** Returns the table in the ARN of a table or of a stream. */
    static Optional<String> tableOf(String arn) {
        Matcher table = TABLE_ARN.matcher(arn);
        return table.matches() ? Optional.of(table.group(1)) : Optional.empty();
    }
}
