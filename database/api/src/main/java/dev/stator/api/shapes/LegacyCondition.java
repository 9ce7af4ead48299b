package dev.stator.api.shapes;

import dev.stator.model.AttributeValue;
import dev.stator.model.expression.legacy.ComparisonOperator;
import java.util.List;
import java.util.Optional;

/**
 * One attribute of the legacy KeyConditions, QueryFilter or ScanFilter (the shape that the API
 * calls Condition).
 */
public record LegacyCondition(
        EnumChoice<ComparisonOperator> comparisonOperator,
        Optional<List<AttributeValue>> attributeValueList) {
    public LegacyCondition {
        attributeValueList = attributeValueList.map(List::copyOf);
    }
}
