package dev.stator.router.operations.mappings;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.TagRules;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.Tag;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.ConditionKey;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShardChoice;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.MappingSettings;
import dev.stator.router.consumertable.MappingStore;
import dev.stator.router.consumertable.MappingStore.SaveResult;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.consumertable.StoredMapping.State;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.mappings.MappingRequest.Described;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Runs one request of Lambda's API. A change only writes the mapping's item: the consumer applies
 * it shortly afterwards, and the mapping's state shows when it has.
 */
final class MappingOperations {
    /** No attempt begins later, so that the last one ends within a router's deadline. */
    private static final long RETRY_MILLIS_MAX = 3_000;

    private static final long PAUSE_MILLIS_MIN = 5;
    private static final long PAUSE_MILLIS_MAX = 1_000;

    private static final List<Operation> STREAM_READS =
            List.of(Operation.DESCRIBE_STREAM, Operation.GET_SHARD_ITERATOR, Operation.GET_RECORDS);

    private static final ApiError NOT_FOUND =
            new ApiError.ResourceNotFound("The resource you requested does not exist.");
    private static final ApiError DELETING =
            new ApiError.ResourceInUse("The event source mapping is being deleted.");
    private static final ApiError CONTENDED =
            new ApiError.Throttling(
                    "Too many event source mappings are being changed at once. Nothing was done; try again.");
    private static final ApiError NO_TABLE_YET =
            new ApiError.ServiceUnavailable(
                    "The table of event source mappings is being created. Nothing was done; try again.");
    private static final ApiError TOO_MANY =
            new ApiError.LimitExceeded(
                    "An account can have at most %d event source mappings."
                            .formatted(MappingStore.MAPPINGS_PER_ACCOUNT_MAX));
    private static final ApiError FILTERS_TOO_LONG =
            new ApiError.LimitExceeded(
                    "The filter patterns of an account's event source mappings can have at most %d characters in total."
                            .formatted(MappingStore.FILTER_CHARS_PER_ACCOUNT_MAX));

    private final OperationContext context;
    private final ConsumerTable table;
    private final MappingStore store;

    MappingOperations(OperationContext context) {
        this.context = context;
        table =
                new ConsumerTable((account, request, answered, failed) ->
                        context.runInternally(
                                account, request.operation(), request::start, answered, failed));
        store = new MappingStore(table);
    }

    void create(MappingRequest.Create request) {
        String arn = request.eventSourceArn();
        StreamName stream = LambdaArns.stream(arn, context);
        Mapping.StartingPosition position =
                request.startingPosition()
                        .orElseThrow(
                                () -> ApiException.validation("StartingPosition must be given"));
        SequencedMap<String, String> tags = TagRules.newTags(request.tags());
        RequestKeys keys = RequestKeys.ofTags(request.tags());
        MappingSettings settings = request.settings().applyTo(SettingsChange.DEFAULTS, context);
        context.authorize(
                context.operation().action(),
                IamResource.Wildcard.ALL,
                withFunction(keys, settings));
        if (!tags.isEmpty()) {
            context.authorize(
                    Operation.LAMBDA_TAG_RESOURCE.action(),
                    IamResource.OfLambda.mapping("*"),
                    keys);
        }
        authorizeReads(stream);
        request.settings().check(SettingsChange.DEFAULTS, context);
        if (context.featureLevel() < FeatureLevel.TRIGGERS) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.TRIGGERS));
        }
        String tableArn = arn.substring(0, arn.indexOf(IamResource.Kind.STREAM.infix()));
        Mapping mapping =
                new Mapping(
                        request.uuid(),
                        context.accountId(),
                        TableReference.parse(tableArn).region(),
                        stream,
                        position,
                        settings,
                        1);
        context.callAdmin(
                new AdminRequest.DescribeStreamShards(
                        context.accountId(), stream, StreamShardChoice.NONE),
                response -> {
                    switch (response) {
                        case AdminResponse.Stream _, AdminResponse.NamedStream _ ->
                                insert(StoredMapping.created(mapping, tags, nowMillis()));
                        case AdminResponse.Failed(ApiError.ResourceNotFound _) ->
                                throw ApiException.validation("Stream not found: " + arn);
                        case AdminResponse.Failed(ApiError error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    /** A mapping has no role of its own, so its caller must be allowed to read the stream. */
    private void authorizeReads(StreamName stream) {
        STREAM_READS.forEach(read -> context.authorize(read.action(), IamResource.of(stream)));
    }

    private RequestKeys withFunction(RequestKeys keys, MappingSettings settings) {
        return keys.with(
                ConditionKey.FUNCTION_ARN,
                IamResource.OfLambda.function(settings.functionName())
                        .toArn(context.region(), context.accountId()));
    }

    /** Authorizes a mapping with its tags, and the function that it has or gets. */
    private void authorize(StoredMapping stored, MappingSettings settings, RequestKeys keys) {
        RequestKeys all =
                (key, tag, none) ->
                        key == ConditionKey.RESOURCE_TAG
                                ? AccessRequest.Context.valuesIn(stored.tags(), tag)
                                : keys.valuesOf(key, tag, none);
        context.authorize(
                context.operation().action(),
                IamResource.OfLambda.mapping(stored.mapping().uuid()),
                withFunction(all, settings));
    }

    private void insert(StoredMapping created) {
        Runnable again = () -> insert(created);
        Runnable awaitTable = () -> backOff(created, again, NO_TABLE_YET);
        store.save(
                Optional.empty(),
                created,
                outcome -> saved(outcome, created, described(created), again),
                error -> {
                    if (error instanceof ApiError.ResourceNotFound) {
                        // Another router may create it first.
                        table.create(awaitTable, _ -> awaitTable.run());
                    } else {
                        context.fail(error);
                    }
                });
    }

    void get(String uuid) {
        find(uuid, RequestKeys.NONE, found -> context.answer(described(found)));
    }

    private Described described(StoredMapping stored) {
        MappingSettings settings = stored.mapping().settings();
        int factor = settings.parallelizationFactor();
        int calls =
                context.triggerRules()
                        .concurrency()
                        .apply(context.accountId(), settings.functionName())
                        .orElse(factor);
        return new Described(
                stored,
                calls >= factor
                        ? Optional.empty()
                        : Optional.of(
                                "ParallelizationFactor %d is limited by the function's concurrency of %d, which the operator sets in 'functions'"
                                        .formatted(factor, calls)));
    }

    void listTags(String arn) {
        String uuid = LambdaArns.mapping(arn, context);
        find(
                uuid,
                RequestKeys.NONE,
                found -> context.answer(new MappingRequest.Tags(found.tags())));
    }

    void update(String uuid, SettingsChange change) {
        modify(uuid, RequestKeys.NONE, before -> updated(before, change), this::described);
    }

    private StoredMapping updated(StoredMapping before, SettingsChange change) {
        MappingSettings settings = change.applyTo(before.mapping().settings(), context);
        if (change.functionName().isPresent()) {
            authorize(before, settings, RequestKeys.NONE);
        }
        authorizeReads(before.mapping().stream());
        change.check(before.mapping().settings(), context);
        refuseDeleting(before);
        State transition = State.UPDATING;
        if (settings.isEnabled() != before.mapping().settings().isEnabled()) {
            transition = settings.isEnabled() ? State.ENABLING : State.DISABLING;
        }
        return before.revised(settings, transition, nowMillis());
    }

    void delete(String uuid) {
        modify(
                uuid,
                RequestKeys.NONE,
                before ->
                        before.isDeleting()
                                ? before
                                : before.revised(
                                        before.mapping().settings(), State.DELETING, nowMillis()),
                this::described);
    }

    void tag(String arn, List<Tag> added, List<String> removed) {
        String uuid = LambdaArns.mapping(arn, context);
        SequencedMap<String, String> more = TagRules.newTags(added);
        TagRules.checkKeys(removed);
        modify(
                uuid,
                added.isEmpty() ? RequestKeys.ofRemovedTags(removed) : RequestKeys.ofTags(added),
                before -> {
                    refuseDeleting(before);
                    SequencedMap<String, String> tags = new TreeMap<>(before.tags());
                    tags.putAll(more);
                    removed.forEach(tags::remove);
                    TagRules.checkCount(tags.size());
                    return before.tagged(tags);
                },
                _ -> new MappingRequest.Tagged());
    }

    private static void refuseDeleting(StoredMapping stored) {
        if (stored.isDeleting()) {
            throw new ApiException(DELETING);
        }
    }

    /** Reads a mapping and then authorizes it, since its condition keys are stored with it. */
    private void find(String uuid, RequestKeys keys, Consumer<StoredMapping> then) {
        Consumer<Optional<StoredMapping>> authorizing =
                found -> {
                    if (found.isEmpty()) {
                        context.authorize(
                                context.operation().action(),
                                IamResource.OfLambda.mapping(uuid),
                                keys);
                        throw new ApiException(NOT_FOUND);
                    }
                    authorize(found.get(), found.get().mapping().settings(), keys);
                    then.accept(found.get());
                };
        if (LambdaArns.isUuid(uuid)) {
            store.get(context.accountId(), uuid, authorizing, context::fail);
        } else {
            authorizing.accept(Optional.empty());
        }
    }

    private void modify(
            String uuid,
            RequestKeys keys,
            UnaryOperator<StoredMapping> change,
            Function<StoredMapping, ApiResponse> response) {
        Runnable again = () -> modify(uuid, keys, change, response);
        find(
                uuid,
                keys,
                before -> {
                    StoredMapping after = change.apply(before);
                    if (after.equals(before)) {
                        context.answer(response.apply(after));
                        return;
                    }
                    store.save(
                            Optional.of(before),
                            after,
                            outcome -> saved(outcome, after, response.apply(after), again),
                            context::fail);
                });
    }

    private void saved(
            SaveResult outcome, StoredMapping wanted, ApiResponse response, Runnable again) {
        switch (outcome) {
            case SaveResult.Saved _ -> {
                context.triggerRules().changed().run();
                context.answer(response);
            }
            case SaveResult.Contended _ -> backOff(wanted, again, CONTENDED);
            case SaveResult.TooMany _ -> context.fail(TOO_MANY);
            case SaveResult.FiltersTooLong _ -> context.fail(FILTERS_TOO_LONG);
            case SaveResult.Duplicate(String uuid) ->
                    context.fail(
                            new ApiError.DuplicateItem(
                                    "An event source mapping with this stream and function already exists. Please update or delete the existing mapping with UUID "
                                            + uuid));
        }
    }

    /** Backs off exponentially. The jitter comes from the UUID, which is random. */
    private void backOff(StoredMapping wanted, Runnable again, ApiError timeoutError) {
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(context.elapsedNanos());
        long span = Math.clamp(elapsedMillis, 4 * PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
        int jitter = (context.elapsedNanos() + wanted.mapping().uuid()).hashCode();
        long millis = PAUSE_MILLIS_MIN + Math.floorMod(jitter, span);
        if (elapsedMillis + millis > RETRY_MILLIS_MAX) {
            context.fail(timeoutError);
        } else {
            context.after(TimeUnit.MILLISECONDS.toNanos(millis), again);
        }
    }

    void list(MappingRequest.Listing request) {
        Optional<StreamName> stream =
                request.eventSourceArn().map(arn -> LambdaArns.stream(arn, context));
        Optional<String> function =
                request.functionName().map(name -> LambdaArns.function(name, context));
        if (!request.marker().map(LambdaArns::isUuid).orElse(true)) {
            throw ApiException.validation("Marker is not the NextMarker of an earlier answer");
        }
        context.authorize(IamResource.Wildcard.ALL);
        listAfter(
                request.marker().map(uuid -> MappingStore.key(context.accountId(), uuid)),
                mapping ->
                        stream.map(mapping.stream()::equals).orElse(true)
                                && function.map(mapping.settings().functionName()::equals)
                                        .orElse(true),
                request.itemsMax());
    }

    /** Answers with the first page of items that has a wanted mapping. */
    private void listAfter(Optional<ItemKey> after, Predicate<Mapping> isWanted, int itemsMax) {
        store.list(
                Optional.of(context.accountId()),
                after,
                page -> {
                    List<StoredMapping> wanted =
                            page.items().stream()
                                    .filter(it -> isWanted.test(it.mapping()))
                                    .toList();
                    if (wanted.isEmpty() && page.last().isPresent()) {
                        listAfter(page.last(), isWanted, itemsMax);
                        return;
                    }
                    List<StoredMapping> listed = wanted.stream().limit(itemsMax).toList();
                    context.answer(
                            new MappingRequest.Listed(
                                    listed.stream().map(this::described).toList(),
                                    page.last().isPresent() || listed.size() < wanted.size()
                                            ? Optional.of(listed.getLast().mapping().uuid())
                                            : Optional.empty()));
                },
                context::fail);
    }

    private long nowMillis() {
        return context.arrivedAtMillis();
    }
}
