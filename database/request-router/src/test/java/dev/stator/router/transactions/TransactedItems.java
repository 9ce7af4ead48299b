package dev.stator.router.transactions;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.router.transactions.WriteTransaction.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Items of {@link TransactedCluster#TABLE}, and what is done to them. */
final class TransactedItems {
    static final Condition EXISTS = new Condition.AttributeExists(DocumentPath.of("pk"));
    static final Condition MISSING = new Condition.AttributeNotExists(DocumentPath.of("pk"));

    private TransactedItems() {}

    static PlacementKey key(String name) {
        return PlacementKey.of(new AttributeValue.S(name));
    }

    static Item keyItem(String name) {
        AttributesBuilder attributes = new AttributesBuilder();
        attributes.put("pk", new AttributeValue.S(name));
        return attributes.toItem();
    }

    static Item item(String name, long v) {
        AttributesBuilder attributes = new AttributesBuilder();
        attributes.put("pk", new AttributeValue.S(name));
        attributes.put("v", value(v));
        return attributes.toItem();
    }

    static long number(Item item, String name) {
        return item.get(name) instanceof AttributeValue.N(DecimalNumber number)
                ? number.value().longValueExact()
                : 0;
    }

    private static AttributeValue value(long number) {
        return new AttributeValue.N(DecimalNumber.of(number));
    }

    static UpdateExpression adds(Map<String, Long> deltas) {
        List<UpdateExpression.AddAction> actions = new ArrayList<>();
        new TreeMap<>(deltas)
                .forEach((name, delta) ->
                        actions.add(
                                new UpdateExpression.AddAction(
                                        DocumentPath.of(name), value(delta))));
        return new UpdateExpression(
                UpdateExpression.Origin.EXPRESSION, List.of(), List.of(), actions, List.of());
    }

    static Change update(String name, Map<String, Long> deltas) {
        return new Change.Update(keyItem(name), adds(deltas));
    }

    static Write change(String name, UpdateExpression update) {
        return write(name, Optional.of(new Change.Update(keyItem(name), update)), EXISTS);
    }

    static Write checkOf(String name, Condition condition) {
        return write(name, Optional.empty(), condition);
    }

    static Write write(String name, Optional<Change> change, Condition condition) {
        return new Write(
                TransactedCluster.TABLE, key(name), change, Optional.of(condition), false, false);
    }

    static ReadTransaction.Read readOf(String name) {
        return new ReadTransaction.Read(TransactedCluster.TABLE, key(name), Optional.empty());
    }
}
