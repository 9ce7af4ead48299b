package dev.stator.server.config;

import dev.stator.model.policy.Policy;
import dev.stator.model.policy.PolicyMistake;
import dev.stator.model.policy.PolicyReview;
import dev.stator.model.policy.Principal;
import dev.stator.server.endpoint.json.PolicyReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The content of the credentials and of the files that they refer to. A reload replaces it as a
 * whole.
 *
 * @param keys the access keys; empty to accept any key
 * @param modesOfKeys the policy modes that override the general one, by access key ID
 * @param digest a hash of the content that ignores order and comments. It is never shown, because
 *     it covers the secrets and guesses could be tested against it
 */
public record Identities(
        List<Credential> keys,
        IamRoles roles,
        PolicyMode mode,
        Map<String, PolicyMode> modesOfKeys,
        CredentialRules rules,
        CredentialWarnings warnings,
        String digest,
        Rights rights) {
    private static final int NAMED_MAX = 20;

    public Identities {
        keys = List.copyOf(keys);
        modesOfKeys = Map.copyOf(modesOfKeys);
    }

    /** Returns whether the key's requests are served although policies deny them. */
    public boolean onlyLogs(String accessKeyId) {
        return modesOfKeys.getOrDefault(accessKeyId, mode) == PolicyMode.LOG;
    }

    /** Returns a warning that names the keys whose policies are not enforced, if there are any. */
    public Optional<String> logModeWarning() {
        List<String> ids =
                keys.stream().map(Credential::accessKeyId).filter(this::onlyLogs).toList();
        String scope =
                ids.size() == keys.size()
                        ? ""
                        : " for "
                                + String.join(", ", ids.subList(0, Math.min(ids.size(), NAMED_MAX)))
                                + (ids.size() > NAMED_MAX ? " and others" : "");
        return Optional.of(
                        "policyMode is log" + scope + ", so requests that policies deny are served")
                .filter(_ -> keys.isEmpty() ? mode == PolicyMode.LOG : !ids.isEmpty());
    }

    /** Returns the operator's warnings about the policies, in a bounded number of lines. */
    public List<String> warningLines() {
        List<String> lines = new ArrayList<>(logModeWarning().stream().toList());
        List<String> all =
                Stream.concat(warnings.faults().stream(), warnings.notices().stream()).toList();
        all.stream().limit(NAMED_MAX).forEach(lines::add);
        if (all.size() > NAMED_MAX) {
            lines.add("policies have %d more warnings".formatted(all.size() - NAMED_MAX));
        }
        return lines;
    }

    /**
     * Returns a test of whether an ARN or a user name belongs to a known principal. Without keys,
     * every name does.
     */
    public PolicyReview.KnownPrincipals names() {
        return namesOf(keys, roles);
    }

    static PolicyReview.KnownPrincipals namesOf(List<Credential> keys, IamRoles roles) {
        Set<String> known = new HashSet<>();
        for (String role : roles.byArn().keySet()) {
            known.add(role);
            known.add(role.replaceFirst(":iam:(.*):role/(.*/)?", ":sts:$1:assumed-role/"));
        }
        for (Credential key : keys) {
            known.add(key.principal().arn());
            known.add(key.principal().name());
        }
        List.copyOf(known).forEach(arn -> known.add(arn.replaceFirst("::\\d{12}:", "::*:")));
        Set<String> inAnyCase = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        inAnyCase.addAll(known);
        return (name, ignoresCase) ->
                keys.isEmpty()
                        || (ignoresCase ? inAnyCase : known)
                                .contains(
                                        name.replaceFirst("^arn:\\*:", "arn:aws:")
                                                .replaceFirst("(:assumed-role/[^/]+)/.*", "$1"));
    }

    /** Returns the different users that an access key ID or an ARN stands for. */
    public List<Principal> principalsNamed(String name) {
        return keys.stream()
                .filter(key -> key.accessKeyId().equals(name) || key.principal().arn().equals(name))
                .map(Credential::principal)
                .distinct()
                .toList();
    }

    /** Returns the warnings of a resource-based policy, with one for each unknown principal. */
    public List<String> warningsOf(Policy policy) {
        PolicyReview.KnownPrincipals known = names();
        Stream<String> unknown =
                policy.principals()
                        .distinct()
                        .filter(arn -> !arn.equals("*") && !arn.endsWith(":root"))
                        .filter(arn -> !known.has(arn, false))
                        .map(arn -> "The credentials have no principal " + arn);
        return Stream.concat(policy.warnings().stream(), unknown).toList();
    }

    /**
     * Returns why a strict server refuses a valid policy for a table or a stream. An unknown
     * principal is never a reason.
     */
    public Optional<String> refusalOf(String json) {
        return PolicyReader.review("", Policy.Kind.RESOURCE, json, rules.regions())
                .review()
                .mistakes()
                .stream()
                .findFirst()
                .map(PolicyMistake::line);
    }

    static Identities anyKey(PolicyMode mode, CredentialRules rules) {
        return new Identities(
                List.of(),
                IamRoles.NONE,
                mode,
                Map.of(),
                rules,
                CredentialWarnings.NONE,
                "",
                Rights.ofAnyKey(mode));
    }

    @Override
    public String toString() {
        return "Identities" + keys;
    }
}
