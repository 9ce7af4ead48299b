package dev.stator.api.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.rules.RestoredPolicies.Name;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoredPoliciesTest {
    private static final Name OLD = new Name("old", Optional.of("2026-12-01T10:00:00.000"));
    private static final Name NEW = new Name("new", Optional.of("2027-01-02T11:00:00.000"));

    private static String policy(String effect, String... arns) {
        return "{\"Statement\":[{\"Effect\":\"%s\",\"Resource\":[\"arn:aws:dynamodb:%s\"]}]}"
                .formatted(effect, String.join("\",\"arn:aws:dynamodb:", arns));
    }

    @ParameterizedTest
    @CsvSource({
        "old, new",
        "old*, new*",
        "old/index/*, new/index/*",
        "older, older",
        "old/stream/2026-12-01T10:00:00.000, new/stream/2027-01-02T11:00:00.000",
        "*2026-12-01T10:00:00.000, *2027-01-02T11:00:00.000",
        "*/stream/2026-1?-*, */stream/2027-01-02T11:00:00.000",
        "old/stream/*, new/stream/*",
        "old/stream/2025-*, new/stream/2025-*"
    })
    void anArnMatchesTheNewResourceIfItMatchedTheOld(String before, String after) {
        assertThat(
                        RestoredPolicies.moved(
                                policy("Deny", "*:*:table/" + before), OLD, NEW, Optional.empty()))
                .isEqualTo(policy("Deny", "*:*:table/" + after));
    }

    @Test
    void onlyADenyThatWouldMissTheRegionIsMovedIntoIt() {
        Optional<String> west = Optional.of("us-west-2");
        String ofEast = policy("Deny", "us-east-1:*:table/t");
        String ofBoth = policy("Deny", "us-east-1:*:table/t", "us-west-2:*:table/t/index/*");
        String allowing = policy("Allow", "us-east-1:*:table/t");

        assertThat(RestoredPolicies.moved(ofEast, OLD, NEW, west))
                .isEqualTo(policy("Deny", "us-west-2:*:table/t"));
        assertThat(RestoredPolicies.moved(ofEast, OLD, NEW, Optional.empty())).isEqualTo(ofEast);
        assertThat(RestoredPolicies.moved(ofBoth, OLD, NEW, west)).isEqualTo(ofBoth);
        assertThat(RestoredPolicies.moved(allowing, OLD, NEW, west)).isEqualTo(allowing);
        assertThat(RestoredPolicies.moved(policy("Deny", "us-east-*:*:table/t"), OLD, NEW, west))
                .isEqualTo(policy("Deny", "us-west-2:*:table/t"));
    }

    @Test
    void aMoveIntoARegionWidensNothingAndEndsNoDeny() {
        String document =
                """
                {"Statement":[{"Effect":"Allow","Resource":["arn:aws:dynamodb:us-east-1:*:table/t"]},
                {"Effect":"Allow","NotResource":["arn:aws:dynamodb:%1$s:*:table/t/index/a","arn:aws:dynamodb:*:*:table/u"]},
                {"Sid":"}","Effect":"Deny","NotResource":"arn:aws:dynamodb:us-east-1:*:table/t"},
                {"Effect":"Deny","Resource":"arn:aws:dynamodb:us-west-2:*:table/t/index/*"},
                {"Condition":{"Bool":{"a":true}},"Resource":"arn:aws:dynamodb:%1$s:*:table/t","Effect":"Deny"}]}\
                """;

        assertThat(
                        RestoredPolicies.moved(
                                document.formatted("us-east-1"),
                                OLD,
                                NEW,
                                Optional.of("us-west-2")))
                .isEqualTo(document.formatted("us-west-2"));
    }
}
