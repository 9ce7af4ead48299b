package dev.stator.server.config;

import dev.stator.model.policy.PolicyMistake;
import java.util.List;
import java.util.stream.Stream;

/**
 * What valid credentials say that was probably not meant. Each line begins with its file and line,
 * and none has a secret.
 *
 * @param secrets those that look like variables
 * @param strictErrors what only a strict server demands
 * @param notices of what may be meant, such as condition keys that Stator never sets
 */
public record CredentialWarnings(
        List<PolicyMistake> mistakes,
        List<SuspectSecret> secrets,
        List<String> strictErrors,
        List<String> notices) {
    static final CredentialWarnings NONE =
            new CredentialWarnings(List.of(), List.of(), List.of(), List.of());

    public record SuspectSecret(String accessKeyId, String line) {}

    /** Returns what raises alarms. */
    public List<String> faults() {
        return Stream.concat(
                        mistakes.stream().map(PolicyMistake::line),
                        secrets.stream().map(SuspectSecret::line))
                .distinct()
                .toList();
    }

    /** Returns what a strict server refuses. */
    public List<String> refusals() {
        return Stream.concat(faults().stream(), strictErrors.stream()).toList();
    }
}
