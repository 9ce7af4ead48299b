package dev.stator.model.expression;

import dev.stator.model.AttributeValue;
import dev.stator.model.ItemSize;
import dev.stator.model.Utf8;
import java.util.List;

/**
 * How much an expression adds to the size of a write transaction, which has a limit. Not
 * documented; found by changing one thing at a time in transactions that DynamoDB refused with
 * their size (October 2026):
 *
 * <pre>
 * an update                        11
 * SET target = operand             19 + target + operand
 * ADD target value                 19 + target + value
 * REMOVE target, DELETE target     1 + target
 *
 * target                           its first name, and for each element 4 + the element
 * operand: a path                  1, and for each name and element 14 + the name or element
 *          a value                 its size
 * </pre>
 *
 * <p>Operators and functions add the constants below. Names count their bytes, list indexes their
 * digits.
 */
public final class PayloadSize {
    private PayloadSize() {}

    /** The bytes of an update. */
    public static long of(UpdateExpression update) {
        long bytes = 11;
        for (UpdateExpression.SetAction set : update.sets()) {
            bytes += 19 + target(set.path()) + operand(set.value());
        }
        for (UpdateExpression.AddAction add : update.adds()) {
            bytes += 19 + target(add.path()) + ItemSize.of(add.value());
        }
        for (UpdateExpression.RemoveAction remove : update.removes()) {
            bytes += 1 + target(remove.path());
        }
        for (UpdateExpression.DeleteAction delete : update.deletes()) {
            bytes += 1 + target(delete.path());
        }
        return bytes;
    }

    private static long target(DocumentPath path) {
        long bytes = Utf8.length(path.attribute());
        for (DocumentPath.Element element : path.elements()) {
            bytes += 4 + element(element);
        }
        return bytes;
    }

    private static long operand(UpdateOperand operand) {
        return switch (operand) {
            case UpdateOperand.Path(DocumentPath path) -> read(path);
            case UpdateOperand.Constant(AttributeValue value) -> ItemSize.of(value);
            case UpdateOperand.Plus(UpdateOperand left, UpdateOperand right) ->
                    34 + operand(left) + operand(right);
            case UpdateOperand.Minus(UpdateOperand left, UpdateOperand right) ->
                    37 + operand(left) + operand(right);
            case UpdateOperand.ListAppend(UpdateOperand first, UpdateOperand second) ->
                    37 + operand(first) + operand(second);
            case UpdateOperand.IfNotExists(DocumentPath path, UpdateOperand otherwise) ->
                    39 + read(path) + operand(otherwise);
        };
    }

    /** The bytes of a condition. */
    public static long of(Condition condition) {
        return switch (condition) {
            case Condition.And and -> joined(and.terms(), 15);
            case Condition.Or or -> joined(or.terms(), 14);
            case Condition.Not(Condition term) -> 21 + of(term);
            case Condition.Comparison(Comparator _, Operand left, Operand right) ->
                    42 + operand(left) + operand(right);
            case Condition.Between(Operand value, Operand low, Operand high) ->
                    55 + operand(value) + operand(low) + operand(high);
            case Condition.In in ->
                    50
                            + operand(in.value())
                            + in.candidates().stream().mapToLong(PayloadSize::operand).sum();
            case Condition.AttributeExists(DocumentPath path) -> 48 + read(path);
            case Condition.AttributeNotExists(DocumentPath path) -> 52 + read(path);
            case Condition.AttributeType(Operand value, String type) ->
                    54 + operand(value) + type.length();
            case Condition.BeginsWith(Operand value, Operand prefix) ->
                    51 + operand(value) + operand(prefix);
            case Condition.Contains(Operand container, Operand content) ->
                    48 + operand(container) + operand(content);
        };
    }

    /** Each operator has two operands. */
    private static long joined(List<Condition> terms, int operator) {
        long operators = terms.size() - 1L;
        return operators * operator + terms.stream().mapToLong(PayloadSize::of).sum();
    }

    private static long operand(Operand operand) {
        return switch (operand) {
            case Operand.Path(DocumentPath path) -> read(path);
            case Operand.Constant(AttributeValue value) -> ItemSize.of(value);
            case Operand.Size(Operand of) -> 22 + operand(of);
            case Operand.Truth(Condition condition) -> of(condition);
        };
    }

    private static long read(DocumentPath path) {
        long bytes = 15L + Utf8.length(path.attribute());
        for (DocumentPath.Element element : path.elements()) {
            bytes += 14 + element(element);
        }
        return bytes;
    }

    private static int element(DocumentPath.Element element) {
        return switch (element) {
            case DocumentPath.Element.Attribute(String name) -> Utf8.length(name);
            case DocumentPath.Element.Index(int index) -> Integer.toString(index).length();
        };
    }
}
