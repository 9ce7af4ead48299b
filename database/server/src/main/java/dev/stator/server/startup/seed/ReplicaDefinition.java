package dev.stator.server.startup.seed;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A replica that a seed gives a table.
 *
 * @param members its TableClass, Tags and DeletionProtectionEnabled, as CreateTable has them
 */
record ReplicaDefinition(String region, ObjectNode members) {
    static final String TABLE_CLASS = "TableClass";
    static final String PROTECTION = "DeletionProtectionEnabled";

    /** Returns the request that creates the replica. It is sent to the table's region. */
    ApiRequest creation(String table) {
        ObjectNode request = JsonNodeFactory.instance.objectNode().put("TableName", table);
        ObjectNode create = request.putArray("ReplicaUpdates").addObject().putObject("Create");
        create.put("RegionName", region).set("TableClassOverride", members.get(TABLE_CLASS));
        return TableDefinition.request(Operation.UPDATE_TABLE, request);
    }

    /**
     * Returns the requests that apply the replica's settings. They are sent to its own region, and
     * are idempotent.
     */
    List<ApiRequest> settings(String tableArn) {
        List<ApiRequest> requests = new ArrayList<>();
        if (members.has("Tags") && !members.path("Tags").isEmpty()) {
            ObjectNode tags = members.deepCopy().retain("Tags").put("ResourceArn", tableArn);
            requests.add(TableDefinition.request(Operation.TAG_RESOURCE, tags));
        }
        if (members.path(PROTECTION).asBoolean(false)) {
            ObjectNode on = members.deepCopy().retain(PROTECTION).put("TableName", tableArn);
            requests.add(TableDefinition.request(Operation.UPDATE_TABLE, on));
        }
        return requests;
    }
}
