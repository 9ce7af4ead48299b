package dev.stator.server.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.config.CredentialsFile;
import dev.stator.server.config.Identities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredPoliciesTest {
    private static final DescribeAccess TABLE =
            new DescribeAccess("123456789012", "salaries", Optional.empty());
    private static final String DENIES_REPORTS =
            """
            {"Statement": {"Effect": "Deny", "Action": "dynamodb:*", "Resource": "*", "Principal": {"AWS": "arn:aws:iam::123456789012:user/reports"}}}\
            """;

    private final Path file;
    private final StoredPolicies policies;
    private Identities identities;
    private Optional<String> stored = Optional.of(DENIES_REPORTS);
    private int questions;

    StoredPoliciesTest(@TempDir Path directory) throws IOException {
        file = directory.resolve("keys.yaml");
        identities = withUser("reports");
        policies = new StoredPolicies(() -> identities);
    }

    private Identities withUser(String name) throws IOException {
        return CredentialsFile.read(
                Files.writeString(
                        file, "- {accessKeyId: k, secretAccessKey: s, user: " + name + "}"));
    }

    private List<Condition> look() {
        return policies.poll((_, then) -> {
            questions++;
            then.accept(new AdminResponse.Access(Optional.empty(), new TreeMap<>(), stored));
        });
    }

    @Test
    void aDenyWhoseUserHasGoneIsReportedWhileThePolicyIsInForce() throws IOException {
        policies.onPolicySeen(TABLE);
        assertThat(look()).isEmpty();
        assertThat(look()).isEmpty();
        assertThat(questions).isOne();

        identities = withUser("reports2");
        assertThat(look())
                .singleElement()
                .matches(it ->
                        it.kind() == AlarmKind.POLICY_WIDENS_RIGHTS
                                && it.message().contains("user/reports"));

        stored = Optional.empty();
        assertThat(look()).isEmpty();
    }

    @Test
    void aPolicyThatWasNotStoredRaisesNothing() throws IOException {
        identities = withUser("other");
        stored = Optional.empty();
        policies.onPolicySeen(TABLE);

        assertThat(look()).isEmpty();
    }
}
