package dev.stator.model.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.Messages;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A short expression does not grow into hundreds of megabytes. */
class ExpressionGrowthTest {
    private static Condition uses(String operand, int count) {
        ExpressionContext context =
                ExpressionContext.of(
                        Optional.of(new LinkedHashMap<>(Map.of("#n", "n".repeat(60_000)))),
                        Optional.of(
                                new LinkedHashMap<>(
                                        Map.of(":v", new AttributeValue.S("v".repeat(400_000))))));
        return ExpressionParser.parseCondition(
                "a IN (" + String.join(",", Collections.nCopies(count, operand)) + ")", context);
    }

    @Test
    void repeatedPlaceholdersHaveALimit() {
        assertThat(uses(":v", 6)).isInstanceOf(Condition.In.class);
        assertThatThrownBy(() -> uses(":v", 7)).hasMessageContaining("repeated uses");
        assertThatThrownBy(() -> uses("#n", 40)).hasMessageContaining("repeated uses");
    }

    private static Item applied(String update) {
        Item item =
                Item.of(
                        Map.of(
                                "l",
                                new AttributeValue.L(
                                        Collections.nCopies(150_000, new AttributeValue.S("")))));
        return new UpdateEvaluator(
                        ExpressionParser.parseUpdate(update, ExpressionContext.empty()), item)
                .apply();
    }

    @Test
    void listsAreNotAppendedBeyondTheSizeOfAnItem() {
        assertThat(applied("SET l = list_append(l, l)").get("l"))
                .isEqualTo(
                        new AttributeValue.L(
                                Collections.nCopies(300_000, new AttributeValue.S(""))));
        assertThatThrownBy(() -> applied("SET a = list_append(l, l), b = list_append(l, l)"))
                .hasMessageContaining(Messages.UPDATED_ITEM_TOO_LARGE);
    }
}
