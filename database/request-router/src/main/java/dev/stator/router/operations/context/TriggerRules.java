package dev.stator.router.operations.context;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * What a process lets event source mappings use. Nothing blocks.
 *
 * @param concurrency of an account's function of a name; empty if the operator has given it none
 * @param hasBucket whether the operator has given an account the bucket of a name
 * @param queues returns the ARNs of an account's queues
 * @param problemOfFilter returns why a text is no filter pattern
 * @param changed is run when a mapping has been written
 */
public record TriggerRules(
        BiFunction<String, String, OptionalInt> concurrency,
        BiPredicate<String, String> hasBucket,
        Function<String, List<String>> queues,
        Function<String, Optional<String>> problemOfFilter,
        Runnable changed) {
    public static final TriggerRules NO_FUNCTIONS =
            new TriggerRules(
                    (_, _) -> OptionalInt.empty(),
                    (_, _) -> false,
                    _ -> List.of(),
                    _ -> Optional.empty(),
                    () -> {});

    public boolean hasFunction(String accountId, String name) {
        return concurrency.apply(accountId, name).isPresent();
    }
}
