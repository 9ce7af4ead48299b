package dev.stator.server.startup.seed;

import dev.stator.api.shapes.TableDescription;
import dev.stator.interchange.DisplayText;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.operations.mappings.MappingRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Creates the triggers of a seed, each once.
 *
 * @param hasFunction whether the seed's account may invoke a function of that name
 * @param queues the ARNs of that account's queues
 */
record SeedTriggers(
        LocalCalls calls,
        SeedProgress progress,
        Predicate<String> hasFunction,
        List<String> queues,
        Consumer<String> report) {
    private static final long POLL_MILLIS = 2;
    private static final int POLLS_MAX = 15_000;

    /**
     * Creates the triggers and waits until they read their streams, so that one at LATEST gets a
     * client's first write.
     */
    void create(SeedFolder folder) throws IOException, InterruptedException, SeedException {
        List<String> created = new ArrayList<>();
        for (TriggerDefinition trigger : folder.triggers()) {
            if (progress.isDone(trigger.name())) {
                reportStatus(trigger, "seeded by an earlier start");
            } else if (hasFunction.test(trigger.function())) {
                create(withQueue(trigger), folder).ifPresent(created::add);
            } else {
                reportSkipped(
                        trigger,
                        "the server has no function "
                                + DisplayText.text(trigger.function())
                                + " for the seed's account; see --lambda-endpoint");
            }
        }
        for (int polls = 0; !created.isEmpty() && polls < POLLS_MAX; polls++) {
            while (!created.isEmpty() && !isCreating(created.getLast())) {
                created.removeLast();
            }
            if (!created.isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
        if (!created.isEmpty()) {
            report.accept("some triggers are still being created");
        }
    }

    /**
     * Resolves a trigger's failure queue. If no ARN matches exactly, it matches by name, because a
     * template's region and account are seldom the server's.
     */
    private TriggerDefinition withQueue(TriggerDefinition trigger) {
        String wanted = trigger.queue().orElse(null);
        if (wanted == null) {
            return trigger;
        }
        String name = wanted.substring(wanted.lastIndexOf(':') + 1);
        List<String> found =
                queues.contains(wanted)
                        ? List.of(wanted)
                        : queues.stream().filter(arn -> arn.endsWith(":" + name)).toList();
        if (found.size() == 1) {
            return trigger.sendingTo(found.getFirst());
        }
        report.accept(
                "%s: DestinationConfig is left out: the key 'queues' gives the seed's account %s named %s"
                        .formatted(
                                trigger.origin(),
                                found.isEmpty() ? "no queue" : "several queues",
                                DisplayText.text(name)));
        return trigger;
    }

    /** Returns the UUID of the new mapping. */
    private Optional<String> create(TriggerDefinition trigger, SeedFolder folder)
            throws IOException, InterruptedException, SeedException {
        try {
            Optional<String> stream =
                    calls.describe(trigger.table())
                            .filter(table -> table.streamSpecification().isPresent())
                            .flatMap(TableDescription::latestStreamArn);
            if (stream.isEmpty()) {
                requireStream(trigger.table(), folder);
                reportSkipped(trigger, "its table was deleted, or exists without the stream");
                return Optional.empty();
            }
            var answer = (MappingRequest.Described) calls.call(trigger.request(stream.get()));
            reportStatus(trigger, "defined by " + trigger.origin());
            progress.finish(trigger.name());
            return Optional.of(answer.stored().mapping().uuid());
        } catch (ApiException e) {
            if (!(e.error() instanceof ApiError.DuplicateItem)) {
                throw new SeedException(
                        trigger.origin() + ": cannot create the trigger: " + e.error().message());
            }
            reportStatus(trigger, "was there before the seed, and stays as it is");
            progress.finish(trigger.name());
            return Optional.empty();
        }
    }

    /** Refuses a trigger that the seed would not even create on an empty server. */
    private static void requireStream(String name, SeedFolder folder) {
        TableDefinition table =
                folder.tables().stream()
                        .filter(it -> it.name().equals(name))
                        .findFirst()
                        .orElseThrow(() ->
                                ApiException.validation(
                                        "the seed has no table " + DisplayText.text(name)));
        if (table.request().options().stream().filter(it -> it.streamEnabled()).isEmpty()) {
            throw ApiException.validation("the table " + name + " has no StreamSpecification");
        }
    }

    private void reportStatus(TriggerDefinition trigger, String status) {
        report.accept("the trigger from " + trigger.name() + ": " + status);
    }

    private void reportSkipped(TriggerDefinition trigger, String cause) {
        report.accept(trigger.origin() + ": the trigger is left out: " + cause);
    }

    private boolean isCreating(String uuid) throws InterruptedException {
        try {
            var found = (MappingRequest.Described) calls.call(new MappingRequest.Get(uuid));
            return found.stored().state() == StoredMapping.State.CREATING;
        } catch (ApiException e) {
            return true; // The next poll tries again.
        }
    }
}
