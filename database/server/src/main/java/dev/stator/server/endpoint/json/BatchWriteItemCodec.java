package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.router.operations.items.BatchWriteItemRequest;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of BatchWriteItem. */
final class BatchWriteItemCodec {
    private static final int REQUESTS_MAX = 25;
    private static final String NO_REQUEST =
            "The batch write request list for a table cannot be null or empty";

    private BatchWriteItemCodec() {}

    static BatchWriteItemRequest read(RequestReader in) {
        SequencedMap<String, List<WriteRequest>> requestItems = null;
        Violations violations = new Violations();
        String returnConsumedCapacity = null;
        String returnItemCollectionMetrics = null;
        in.requirePadding();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "RequestItems" -> requestItems = requestItems(in, violations);
                case "ReturnConsumedCapacity" -> returnConsumedCapacity = in.string();
                case "ReturnItemCollectionMetrics" -> returnItemCollectionMetrics = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        ReturnConsumedCapacity capacity =
                MemberConstraints.RETURN_CONSUMED_CAPACITY.check(
                        returnConsumedCapacity, ReturnConsumedCapacity.NONE, violations);
        ReturnItemCollectionMetrics metrics =
                MemberConstraints.RETURN_ITEM_COLLECTION_METRICS.check(
                        returnItemCollectionMetrics, ReturnItemCollectionMetrics.NONE, violations);
        violations.throwIfAny();
        if (requestItems == null) {
            throw ApiException.validation(
                    "The requestItems parameter is required for BatchWriteItem");
        }
        in.valueErrors().throwIfAny();
        return new BatchWriteItemRequest(requestItems, capacity, metrics);
    }

    private static SequencedMap<String, List<WriteRequest>> requestItems(
            RequestReader in, Violations violations) {
        SequencedMap<String, List<WriteRequest>> requestItems = new LinkedHashMap<>();
        in.beginMap();
        int count = 0;
        String tableName;
        while ((tableName = in.nextKey()) != null) {
            TableNames.checkKey(tableName, violations);
            if (count > REQUESTS_MAX) {
                violations.throwIfAny();
                throw ApiException.validation(Messages.tooManyItems("BatchWriteItem"));
            }
            if (in.isNull()) {
                in.valueErrors().addUntyped(NO_REQUEST + ": " + tableName);
            } else {
                List<WriteRequest> requests = writeRequests(in, tableName, violations);
                RequestReader.putOnce(requestItems, tableName, requests);
                count += Math.max(requests.size(), 1);
            }
        }
        if (requestItems.isEmpty() && in.valueErrors().isEmpty()) {
            violations.addUnquoted("RequestItems", Violations.NOT_EMPTY);
        }
        return requestItems;
    }

    private static List<WriteRequest> writeRequests(
            RequestReader in, String tableName, Violations violations) {
        List<WriteRequest> requests = new ArrayList<>();
        in.beginNestedList();
        while (requests.size() <= REQUESTS_MAX && in.nextElement()) {
            String number = ".member." + (requests.size() + 1) + ".member";
            requests.add(writeRequest(in, "requestItems." + tableName + number, violations));
        }
        violations.checkCountUnquoted(
                requests.size(), "RequestItems." + tableName + ".member", REQUESTS_MAX);
        return requests;
    }

    private static WriteRequest writeRequest(RequestReader in, String path, Violations violations) {
        if (in.isNull()) {
            in.valueErrors().addUntyped(NO_REQUEST);
            return new WriteRequest.Delete(Item.EMPTY);
        }
        WriteRequest request = null;
        boolean several = false;
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "PutRequest" -> {
                    several |= request != null;
                    in.beginStructure(Position.MEMBER);
                    Item item = onlyItem(in, "Item", path + ".putRequest.item", violations);
                    request = new WriteRequest.Put(item);
                }
                case "DeleteRequest" -> {
                    several |= request != null;
                    in.beginStructure(Position.MEMBER);
                    Item key = onlyItem(in, "Key", path + ".deleteRequest.key", violations);
                    request = new WriteRequest.Delete(key);
                }
                default -> in.skip();
            }
        }
        if (request == null || several) {
            // DynamoDB reports this with the message for an attribute value of several types.
            in.valueErrors().add(Messages.SEVERAL_DATATYPES);
        }
        return request == null ? new WriteRequest.Delete(Item.EMPTY) : request;
    }

    /** Reads the one member of a PutRequest or DeleteRequest. */
    private static Item onlyItem(
            RequestReader in, String name, String path, Violations violations) {
        Item item = null;
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals(name)) {
                item = in.values().item();
            } else {
                in.skip();
            }
        }
        if (item == null) {
            violations.addNull(path);
        }
        return item == null ? Item.EMPTY : item;
    }

    static void write(BatchWriteItemResponse response, JsonGenerator out) {
        out.writeObjectPropertyStart("UnprocessedItems");
        response.unprocessedItems().forEach((table, requests) -> write(table, requests, out));
        out.writeEndObject();
        ItemCollectionWriter.writeByTable(response.itemCollectionMetrics(), out);
        CapacityWriter.writeList(response.consumedCapacity(), out);
    }

    private static void write(String table, List<WriteRequest> requests, JsonGenerator out) {
        out.writeArrayPropertyStart(table);
        for (WriteRequest request : requests) {
            out.writeStartObject();
            switch (request) {
                case WriteRequest.Put put -> {
                    out.writeObjectPropertyStart("PutRequest");
                    ItemWriter.write("Item", put.item(), out);
                }
                case WriteRequest.Delete delete -> {
                    out.writeObjectPropertyStart("DeleteRequest");
                    ItemWriter.write("Key", delete.key(), out);
                }
            }
            out.writeEndObject();
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
