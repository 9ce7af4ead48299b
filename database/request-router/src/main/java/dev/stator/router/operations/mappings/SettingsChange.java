package dev.stator.router.operations.mappings;

import dev.stator.api.catalogue.IamAction;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.consumertable.FailureDestination;
import dev.stator.router.consumertable.MappingSettings;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TriggerRules;
import java.util.List;
import java.util.Optional;

/**
 * The settings that a request gives. The others stay as they are.
 *
 * @param functionName a name, a partial ARN or an ARN
 * @param failureDestination an ARN, or the empty text for none
 */
public record SettingsChange(
        Optional<String> functionName,
        Optional<Boolean> isEnabled,
        Optional<Integer> batchSize,
        Optional<Integer> batchingWindowSeconds,
        Optional<Integer> parallelizationFactor,
        Optional<Integer> recordAgeSecondsMax,
        Optional<Integer> retriesMax,
        Optional<Boolean> bisects,
        Optional<Boolean> reportsItemFailures,
        Optional<List<String>> filterPatterns,
        Optional<String> failureDestination,
        Optional<Boolean> asksForMetrics) {
    private static final int RECORD_AGE_SECONDS_MIN = 60;

    /** Lambda's defaults. There is none for the function. */
    static final MappingSettings DEFAULTS =
            new MappingSettings(
                    "",
                    true,
                    100,
                    0,
                    1,
                    MappingSettings.UNLIMITED,
                    MappingSettings.UNLIMITED,
                    false,
                    false,
                    List.of(),
                    Optional.empty(),
                    false);

    /** Returns the change that gives a mapping these settings. */
    public static SettingsChange to(MappingSettings settings) {
        return new SettingsChange(
                Optional.of(settings.functionName()),
                Optional.of(settings.isEnabled()),
                Optional.of(settings.batchSize()),
                Optional.of(settings.batchingWindowSeconds()),
                Optional.of(settings.parallelizationFactor()),
                Optional.of(settings.recordAgeSecondsMax()),
                Optional.of(settings.retriesMax()),
                Optional.of(settings.bisects()),
                Optional.of(settings.reportsItemFailures()),
                Optional.of(settings.filterPatterns()),
                settings.failureDestination()
                        .map(destination ->
                                switch (destination) {
                                    case FailureDestination.Bucket(String name) ->
                                            "arn:aws:s3:::" + name;
                                    case FailureDestination.Queue(String arn) -> arn;
                                }),
                Optional.of(settings.asksForMetrics()));
    }

    /**
     * Authorizes the function and the destination, and refuses what the account may not use. A
     * mapping keeps a record age or a pattern that it has, even if no new mapping could have it.
     */
    void check(MappingSettings before, OperationContext context) {
        Optional<String> function = functionName.map(name -> LambdaArns.function(name, context));
        Optional<FailureDestination> destination =
                failureDestination.flatMap(LambdaArns::destination);
        function.map(IamResource.OfLambda::function)
                .ifPresent(resource -> context.authorize(IamAction.INVOKE_FUNCTION, resource));
        destination.ifPresent(it -> authorize(it, context));
        TriggerRules rules = context.triggerRules();
        String account = context.accountId();
        if (function.isPresent() && !rules.hasFunction(account, function.get())) {
            throw ApiException.validation(
                    "Function does not exist: neither the key 'functions' of the server's configuration nor --lambda-endpoint gives the function '%s' to account %s"
                            .formatted(function.get(), account));
        }
        destination.ifPresent(it -> check(it, context));
        for (String pattern : filterPatterns.orElse(List.of())) {
            if (!before.filterPatterns().contains(pattern)) {
                Optional<String> problem = rules.problemOfFilter().apply(pattern);
                if (problem.isPresent()) {
                    throw ApiException.validation(problem.get());
                }
            }
        }
        int age = recordAgeSecondsMax.orElse(MappingSettings.UNLIMITED);
        if (age >= 0 && age < RECORD_AGE_SECONDS_MIN && age != before.recordAgeSecondsMax()) {
            throw ApiException.validation(
                    "MaximumRecordAgeInSeconds must be at least %s, or -1 for no limit"
                            .formatted(RECORD_AGE_SECONDS_MIN));
        }
        // An older router would drop it with its next change of the mapping.
        if (asksForMetrics.orElse(false) && context.featureLevel() < FeatureLevel.MAPPING_METRICS) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.MAPPING_METRICS));
        }
    }

    private static void check(FailureDestination destination, OperationContext context) {
        TriggerRules rules = context.triggerRules();
        String account = context.accountId();
        switch (destination) {
            case FailureDestination.Bucket(String name) -> {
                if (!rules.hasBucket().test(account, name)) {
                    throw ApiException.validation(
                            "DestinationConfig: the keys 'bucketStore' and 'buckets' of the server's configuration do not give the bucket '%s' to account %s"
                                    .formatted(name, account));
                }
            }
            case FailureDestination.Queue(String arn) -> {
                // An older router would not see the queue, and would discard the batches.
                if (context.featureLevel() < FeatureLevel.FAILURE_QUEUES) {
                    throw new ApiException(FeatureLevel.notYet(FeatureLevel.FAILURE_QUEUES));
                }
                if (!rules.queues().apply(account).contains(arn)) {
                    throw ApiException.validation(
                            "DestinationConfig: the key 'queues' of the server's configuration does not give the queue %s to account %s"
                                    .formatted(arn, account));
                }
            }
        }
    }

    private static void authorize(FailureDestination destination, OperationContext context) {
        switch (destination) {
            case FailureDestination.Bucket(String name) ->
                    context.authorize(
                            IamAction.PUT_OBJECT, IamResource.Bucket.objects(name, "aws/lambda/"));
            case FailureDestination.Queue(String arn) ->
                    context.authorize(IamAction.SEND_MESSAGE, new IamResource.Queue(arn));
        }
    }

    MappingSettings applyTo(MappingSettings before, OperationContext context) {
        return new MappingSettings(
                functionName
                        .map(name -> LambdaArns.function(name, context))
                        .orElse(before.functionName()),
                isEnabled.orElse(before.isEnabled()),
                batchSize.orElse(before.batchSize()),
                batchingWindowSeconds.orElse(before.batchingWindowSeconds()),
                parallelizationFactor.orElse(before.parallelizationFactor()),
                recordAgeSecondsMax.orElse(before.recordAgeSecondsMax()),
                retriesMax.orElse(before.retriesMax()),
                bisects.orElse(before.bisects()),
                reportsItemFailures.orElse(before.reportsItemFailures()),
                filterPatterns.orElse(before.filterPatterns()),
                failureDestination.map(LambdaArns::destination).orElse(before.failureDestination()),
                asksForMetrics.orElse(before.asksForMetrics()));
    }
}
