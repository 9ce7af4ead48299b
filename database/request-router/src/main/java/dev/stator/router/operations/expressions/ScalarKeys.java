package dev.stator.router.operations.expressions;

import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import java.util.List;
import java.util.Optional;

/** Refuses document paths that lead into a key attribute, since keys are scalars. */
public final class ScalarKeys {
    private ScalarKeys() {}

    public static void check(TableDescriptor table, Optional<Condition> condition) {
        condition.ifPresent(present -> check(table, present.paths()));
    }

    public static void check(TableDescriptor table, List<DocumentPath> paths) {
        KeyAttributes.of(table.key()).refuseNested(paths);
        checkIndexes(table, paths);
    }

    /** Checks the condition of a PartiQL write. */
    public static void checkStatement(TableDescriptor table, Optional<Condition> condition) {
        condition
                .map(Condition::paths)
                .ifPresent(paths -> {
                    KeyAttributes.of(table.key()).refuseNestedInStatement(paths);
                    checkIndexes(table, paths);
                });
    }

    private static void checkIndexes(TableDescriptor table, List<DocumentPath> paths) {
        for (SecondaryIndex index : table.schema().localIndexes()) {
            KeyAttributes.of(index.keySchema()).refuseNestedInIndex(paths);
        }
        for (SecondaryIndex index : table.schema().globalIndexes()) {
            KeyAttributes.of(index.keySchema()).refuseNestedInIndex(paths);
        }
    }
}
