package dev.stator.server.config;

import dev.stator.model.policy.PolicyMistake;
import java.util.List;
import java.util.stream.Stream;

/**
 * Probable mistakes in valid credentials. Each message begins with its file and line, and none
 * contains a secret.
 *
 * @param secrets the secrets that look like variables
 * @param strictErrors the errors that only a strict server reports
 * @param notices what may be intended, such as condition keys that Stator never sets
 */
public record CredentialWarnings(
        List<PolicyMistake> mistakes,
        List<SuspectSecret> secrets,
        List<String> strictErrors,
        List<String> notices) {
    static final CredentialWarnings NONE =
            new CredentialWarnings(List.of(), List.of(), List.of(), List.of());

    public record SuspectSecret(String accessKeyId, String line) {}

    /** Returns the messages that raise alarms. */
    public List<String> faults() {
        return Stream.concat(
                        mistakes.stream().map(PolicyMistake::line),
                        secrets.stream().map(SuspectSecret::line))
                .distinct()
                .toList();
    }

    /** Returns the messages for which a strict server rejects the credentials. */
    public List<String> refusals() {
        return Stream.concat(faults().stream(), strictErrors.stream()).toList();
    }
}
