package dev.stator.server.endpoint;

import dev.stator.model.policy.Policy;
import dev.stator.model.policy.PolicyMistake;
import dev.stator.model.policy.PolicyReview;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.alarms.Condition;
import dev.stator.router.routing.Authorizer;
import dev.stator.server.config.Identities;
import dev.stator.server.endpoint.json.PolicyReader;
import dev.stator.server.endpoint.json.PolicyWarnings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds mistakes in the resource-based policies that the routers of this process have used, and
 * checks them again when the credentials change. Any thread may call it.
 *
 * <p>Only the control plane knows whether a policy is still in force. So each resource that a
 * router reports is queued, and a poll fetches its policy from the control plane. Policies with a
 * mistake are fetched again in rotation, until the mistake is gone. A poll sends no query while
 * earlier ones are in flight.
 */
final class StoredPolicies implements Authorizer.PolicyReview {
    /**
     * Beyond this bound, the oldest review is forgotten until a router reports its policy again.
     */
    private static final int POLICIES_MAX = 10_000;

    private static final int QUERIES_PER_POLL = 10;

    private final Supplier<Identities> identities;
    private final PolicyWarnings warnings = new PolicyWarnings();
    private final SequencedSet<DescribeAccess> unchecked = new LinkedHashSet<>();

    /**
     * The reviews of the policies that have a mistake, or could get one by a change of the
     * credentials.
     */
    private final SequencedMap<DescribeAccess, PolicyReview> reviews = new LinkedHashMap<>();

    /** The current mistakes by resource, the least recently confirmed first. */
    private final SequencedMap<DescribeAccess, List<PolicyMistake>> mistakes =
            new LinkedHashMap<>();

    private Identities checkedWith;
    private PolicyReview.KnownPrincipals known;
    private int queriesInFlight;

    StoredPolicies(Supplier<Identities> identities) {
        this.identities = identities;
        checkedWith = identities.get();
        known = checkedWith.names();
    }

    @Override
    public synchronized void onPolicySeen(DescribeAccess resource) {
        if (unchecked.size() < POLICIES_MAX) {
            unchecked.add(resource);
        }
    }

    @Override
    public Optional<String> refusalOf(String json) {
        Identities now = identities.get();
        return now.rules().isStrict() ? now.refusalOf(json) : Optional.empty();
    }

    synchronized List<PolicyMistake> mistakes() {
        return mistakes.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(PolicyMistake::location))
                .toList();
    }

    /**
     * Sends the queries that are due, and returns the alarm conditions of the known mistakes. To be
     * called about once a second.
     */
    List<Condition> poll(BiConsumer<AdminRequest, Consumer<AdminResponse>> send) {
        due().forEach(resource -> send.accept(resource, answer -> onAnswer(resource, answer)));
        return AccessKeys.conditionsOf(mistakes());
    }

    @SuppressWarnings("ReferenceEquality") // Each reload creates a new object.
    private synchronized List<DescribeAccess> due() {
        Identities now = identities.get();
        if (now != checkedWith) {
            checkedWith = now;
            known = now.names();
            reviews.forEach((resource, review) -> {
                if (!mistakesOf(resource, review).isEmpty()) {
                    onPolicySeen(resource);
                }
            });
        }
        List<DescribeAccess> due = new ArrayList<>();
        if (queriesInFlight == 0) {
            while (!unchecked.isEmpty() && due.size() < QUERIES_PER_POLL) {
                due.add(unchecked.removeFirst());
            }
            mistakes.keySet().stream().limit(2).forEach(due::add);
            queriesInFlight = due.size();
        }
        return due;
    }

    private List<PolicyMistake> mistakesOf(DescribeAccess resource, PolicyReview review) {
        return review.mistakesFor(known).stream()
                .map(it -> it.in(Authorizer.nameOf(resource)))
                .toList();
    }

    /**
     * Reviews a fetched policy. It does so outside the lock, because requests wait for that lock.
     */
    private void onAnswer(DescribeAccess resource, AdminResponse answer) {
        if (answer instanceof AdminResponse.Access access) {
            storeReview(
                    resource,
                    access.policy()
                            .flatMap(this::review)
                            .filter(it -> !it.mistakes().isEmpty() || !it.denied().isEmpty()));
        } else {
            requeue(resource);
        }
    }

    private synchronized void requeue(DescribeAccess resource) {
        queriesInFlight--;
        onPolicySeen(resource);
    }

    private synchronized void storeReview(DescribeAccess resource, Optional<PolicyReview> review) {
        queriesInFlight--;
        reviews.remove(resource);
        mistakes.remove(resource);
        if (review.isEmpty()) {
            return;
        }
        reviews.put(resource, review.get());
        List<PolicyMistake> found = mistakesOf(resource, review.get());
        if (!found.isEmpty()) {
            mistakes.put(resource, found);
            warnings.log("a mistake", found.stream().map(PolicyMistake::line).toList());
        }
        if (reviews.size() > POLICIES_MAX) {
            mistakes.remove(reviews.pollFirstEntry().getKey());
        }
    }

    /**
     * Returns empty for a policy that cannot be parsed. The requests for its table fail with that
     * reason.
     */
    private Optional<PolicyReview> review(String json) {
        try {
            return Optional.of(
                    PolicyReader.review(
                                    "",
                                    Policy.Kind.RESOURCE,
                                    json,
                                    identities.get().rules().regions())
                            .review());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
