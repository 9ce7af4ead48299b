package dev.stator.core.operations.context;

import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * What a process lets event source mappings use. Nothing blocks.
 *
 * @param hasFunction whether the operator has given an account the function of a name
 * @param hasBucket the same for a bucket
 * @param problemOfFilter returns why a text is no filter pattern
 * @param changed is run when a mapping has been written
 */
public record TriggerRules(
        BiPredicate<String, String> hasFunction,
        BiPredicate<String, String> hasBucket,
        Function<String, Optional<String>> problemOfFilter,
        Runnable changed) {
    public static final TriggerRules NO_FUNCTIONS =
            new TriggerRules((_, _) -> false, (_, _) -> false, _ -> Optional.empty(), () -> {});
}
