package dev.stator.server.faults;

import dev.stator.api.catalogue.Operation;
import dev.stator.interchange.DisplayText;
import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableName;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A fault that a test has ordered. It waits for the occasions that match, and its plan's lock
 * guards the count.
 */
final class Order {
    private static final int TIMES_MAX = 1_000_000;

    private final FaultKind kind;
    private final TestCall.InjectFault call;
    private final long cameAtNanos = System.nanoTime();
    private int left;

    /**
     * @throws ApiException if no request could ever match
     */
    Order(TestCall.InjectFault call) {
        this.kind = validated(() -> FaultKind.of(call.kind()));
        this.call = call;
        this.left = call.times();
        call.operation().ifPresent(this::checkOperation);
        if (call.tableName().filter(name -> !TableName.isValid(name)).isPresent()) {
            throw ApiException.validation("TableName must be the name of a table, and no ARN");
        }
        if (left < 1 || left > TIMES_MAX) {
            throw ApiException.validation("Times must be between 1 and " + TIMES_MAX);
        }
        if (call.millis().filter(millis -> millis < 1 || millis > kind.millisMax()).isPresent()) {
            throw ApiException.validation(
                    kind.millisMax() == 0
                            ? "The fault %s has no duration, so leave Millis out"
                                    .formatted(kind.word())
                            : "Millis must be between 1 and " + kind.millisMax());
        }
    }

    /** Turns the parser's refusal of a kind or a rate into the error of a call. */
    static <T> T validated(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException wrong) {
            throw ApiException.validation(
                    DisplayText.text(String.valueOf(wrong.getMessage()), 1_000));
        }
    }

    private void checkOperation(String name) {
        List<String> possible =
                Stream.of(Operation.values())
                        .filter(kind::concerns)
                        .map(Operation::wireName)
                        .toList();
        if (!possible.contains(name)) {
            throw ApiException.validation(
                    possible.isEmpty()
                            ? "The fault %s belongs to no request, so leave Operation out"
                                    .formatted(kind.word())
                            : "With the fault %s, Operation must be one of %s"
                                    .formatted(kind.word(), String.join(", ", possible)));
        }
    }

    FaultKind kind() {
        return kind;
    }

    long cameAtNanos() {
        return cameAtNanos;
    }

    Optional<Integer> millis() {
        return call.millis();
    }

    boolean matches(String operation, Set<String> tables) {
        return call.operation().map(operation::equals).orElse(true)
                && call.tableName().map(tables::contains).orElse(true);
    }

    /** Counts one fault, and returns whether it was the last. */
    boolean countDown() {
        return --left == 0;
    }

    /** Returns what is left of it. */
    TestCall.InjectFault described() {
        return new TestCall.InjectFault(
                call.kind(), call.operation(), call.tableName(), left, call.millis());
    }
}
