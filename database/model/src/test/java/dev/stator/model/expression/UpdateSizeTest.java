package dev.stator.model.expression;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.DecimalNumber;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Figures of the service. */
class UpdateSizeTest {
    private static final AttributeValue TEN = new AttributeValue.S("y".repeat(10));
    private static final AttributeValue ONE = new AttributeValue.N(DecimalNumber.of(1));

    private static long set(String attribute, UpdateOperand value) {
        return UpdateSize.of(
                new UpdateExpression(
                        UpdateExpression.Origin.EXPRESSION,
                        List.of(
                                new UpdateExpression.SetAction(DocumentPath.of(attribute), value),
                                new UpdateExpression.SetAction(
                                        DocumentPath.of("other"), new UpdateOperand.Constant(ONE))),
                        List.of(new UpdateExpression.RemoveAction(DocumentPath.of("removed"))),
                        List.of(),
                        List.of()));
    }

    private static UpdateOperand path(String attribute) {
        return new UpdateOperand.Path(DocumentPath.of(attribute));
    }

    @Test
    void chargesNamesAndValuesOfSetActions() {
        int other = "other".length() + 2;
        UpdateOperand ten = new UpdateOperand.Constant(TEN);
        assertThat(set("abc", ten)).isEqualTo(other + 3 + 10);
        assertThat(set("c", path("abcdefghij"))).isEqualTo(other + 1);
        assertThat(set("c", new UpdateOperand.IfNotExists(DocumentPath.of("long"), ten)))
                .isEqualTo(other + 1 + 10);
        assertThat(set("c", new UpdateOperand.ListAppend(path("c"), ten)))
                .isEqualTo(other + 1 + 10);
        assertThat(set("c", new UpdateOperand.ListAppend(ten, ten))).isEqualTo(other + 1 + 20);
        assertThat(set("c", new UpdateOperand.Plus(path("c"), new UpdateOperand.Constant(ONE))))
                .isEqualTo(other + 1 + 2);
        assertThat(set("c", new UpdateOperand.Minus(path("c"), new UpdateOperand.Constant(ONE))))
                .isEqualTo(other + 1 + 2);
        assertThat(UpdateSize.of(UpdateExpression.EMPTY)).isZero();
    }
}
