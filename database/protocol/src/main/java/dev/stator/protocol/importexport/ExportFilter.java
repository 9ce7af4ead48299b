package dev.stator.protocol.importexport;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ExpressionContext;
import dev.stator.model.expression.ExpressionParser;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.UnboundKeyCondition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.KeySchema;
import java.util.Optional;
import java.util.SequencedMap;

/** The FilterSpecification of an export, as it was given. */
public record ExportFilter(
        Optional<String> keyCondition,
        Optional<String> filter,
        Optional<String> projection,
        Optional<SequencedMap<String, String>> names,
        Optional<SequencedMap<String, AttributeValue>> values) {
    public static final ExportFilter NONE =
            new ExportFilter(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());

    /** The filter for one table. */
    public record Bound(
            KeyRange range, Optional<Condition> filter, Optional<Projection> projection) {
        public boolean matches(Item item) {
            return filter.isEmpty() || filter.get().matches(item);
        }

        public Item project(Item item) {
            return projection.isEmpty() ? item : projection.get().apply(item);
        }
    }

    /**
     * Parses the expressions by the rules of Query.
     *
     * @throws dev.stator.model.error.ApiException (validation)
     */
    public Bound bindTo(KeySchema schema) {
        ExpressionContext placeholders = ExpressionContext.of(names, values);
        Optional<Condition> condition =
                filter.map(text -> ExpressionParser.parseFilter(text, placeholders));
        Optional<Projection> kept =
                projection.map(text -> ExpressionParser.parseProjection(text, placeholders));
        Optional<UnboundKeyCondition> keys =
                keyCondition.map(text -> ExpressionParser.parseKeyCondition(text, placeholders));
        placeholders.refuseUnused();
        KeyAttributes key = KeyAttributes.of(schema);
        if (keys.isPresent() && condition.isPresent()) {
            key.refuseInFilter("Filter Expression", condition.get());
        }
        return new Bound(
                keys.map(given -> given.bindTo(key).range()).orElse(KeyRange.ALL), condition, kept);
    }
}
