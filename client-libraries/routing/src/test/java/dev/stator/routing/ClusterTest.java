package dev.stator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;

class ClusterTest {
    private static final URI HOME = URI.create("https://home:1");
    private static final AttributeValue KEY = AttributeValue.fromS("k");
    private static final Target WRITE = new Target("t", Map.of("p k", KEY)::get, true);
    private static final Target READ = new Target("t", WRITE.keyOf(), false);
    private static final String ID = "ours";
    private static final String ALL = "key=p%20k first=00000000 last=ffffffff ";
    private static final String NODES = "node=a@https://a:1 node=b@https://b:1 node=c@https://c:1";
    private static final String LED_BY_A = ALL + "leader=a@https://a:1 follower=b@https://b:1";

    private long nanos = -5;
    private Cluster cluster =
            new Cluster(
                    "b",
                    HOME,
                    List.of(URI.create("http://plain:1"), URI.create("https://second:1")),
                    () -> nanos);

    private Cluster.Attempt begin(@Nullable Target target) {
        return cluster.begin(HOME, target, null);
    }

    /** Returns the host that gets a request, which it answers with these headers. */
    private String call(@Nullable Target target, String route, String nodes) {
        Cluster.Attempt attempt = begin(target);
        attempt.onResponse(200, ID, route, attempt.wanted().contains("nodes") ? nodes : "");
        return attempt.address().getHost();
    }

    private Set<String> hostsOf(@Nullable Target target) {
        Set<String> hosts = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            hosts.add(call(target, "", NODES));
        }
        return hosts;
    }

    @Test
    void writesGoToTheLeaderAndTheRestStaysInTheZone() {
        assertThat(call(WRITE, LED_BY_A, NODES)).isEqualTo("home");
        assertThat(hostsOf(WRITE)).containsExactly("a");
        assertThat(hostsOf(READ)).containsExactly("b");
        assertThat(hostsOf(null)).containsExactly("b");
        call(WRITE, ALL + "leader=c@https://c:1 follower=a@https://a:1 later=word", NODES);
        assertThat(hostsOf(WRITE)).containsExactly("c");
        assertThat(hostsOf(READ)).containsExactlyInAnyOrder("a", "c");
    }

    @Test
    void aRouteAndTheNodesAreAskedForAgainWhenTheyAreOld() {
        call(WRITE, LED_BY_A, NODES);
        assertThat(begin(WRITE).wanted()).isEqualTo("changes");
        nanos += Cluster.ROUTE_NANOS;
        assertThat(begin(WRITE).wanted()).isEqualTo("changes route nodes");
    }

    @Test
    void aSplitReplacesTheRouteThatItOverlaps() {
        call(WRITE, LED_BY_A, NODES);
        String hash = "%08x".formatted(KeyHash.of(KEY).orElseThrow());
        call(WRITE, "key=p%20k first=" + hash + " last=" + hash + " leader=c@https://c:1", "");
        assertThat(hostsOf(WRITE)).containsExactly("c");
        assertThat(begin(new Target("t", name -> AttributeValue.fromS("other"), true)).wanted())
                .contains("route");
    }

    @Test
    void aNodeThatFailsIsLeftUntilItIsNamedAfterAPause() {
        call(WRITE, LED_BY_A, NODES);
        Cluster.Attempt retry = cluster.begin(HOME, WRITE, begin(WRITE));
        assertThat(retry.address()).hasHost("b");
        retry.onResponse(200, ID, LED_BY_A, NODES);
        assertThat(hostsOf(WRITE)).containsExactly("b");

        nanos += 5 * Node.PAUSE_NANOS_MIN;
        assertThat(call(WRITE, "", "node=b@https://b:1")).as("nobody has named it").isEqualTo("b");
        call(WRITE, LED_BY_A, "");
        Cluster.Attempt trial = begin(WRITE);
        assertThat(trial.address()).hasHost("a");
        assertThat(hostsOf(WRITE)).as("one request tries it").containsExactly("b");
        trial.onResponse(400, ID, "", "");
        assertThat(hostsOf(WRITE)).containsExactly("a");
    }

    @Test
    void aNodeThatIsSilentForASecondGetsNoMoreRequests() {
        call(WRITE, LED_BY_A, NODES);
        begin(WRITE);
        nanos += Node.SILENCE_NANOS - 1;
        assertThat(begin(WRITE).address()).hasHost("a");
        nanos++;
        assertThat(hostsOf(WRITE)).containsExactly("b");
    }

    @Test
    void aNodeIsLeftIfAnotherServesWhatItHasRefused() {
        call(WRITE, LED_BY_A, NODES);
        for (int status : List.of(503, 200)) {
            assertThat(hostsOf(WRITE)).containsExactly("a");
            Cluster.Attempt first = begin(WRITE);
            first.onResponse(503, ID, "", "");
            Cluster.Attempt retry = cluster.begin(HOME, WRITE, first);
            assertThat(retry.address()).hasHost("b");
            retry.onResponse(status, ID, "", NODES);
        }
        assertThat(hostsOf(WRITE)).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "theirs"})
    void aStrangerAtAPublishedAddressIsLeftAndNotBelieved(String strangersId) {
        call(WRITE, LED_BY_A, NODES);
        nanos += Cluster.LISTING_NANOS;
        Cluster.Attempt attempt = begin(WRITE);
        assertThat(attempt.expected()).isEqualTo(ID);

        assertThat(
                        attempt.onResponse(
                                200,
                                strangersId,
                                ALL + "leader=b@https://x:1",
                                "node=b@https://x:1"))
                .isFalse();

        assertThat(hostsOf(WRITE)).containsExactly("b");
    }

    @Test
    void anEndpointNamesAnotherClusterOnlyAfterAMinuteOfSilence() {
        call(WRITE, LED_BY_A, "node=b@https://home:1");
        Cluster.Attempt late = begin(WRITE);
        Cluster.Attempt attempt = begin(null);
        for (int tries = 0; tries < 20; tries++) {
            assertThat(attempt.expected()).isEqualTo(ID);
            assertThat(attempt.onResponse(421, "theirs", "", "")).isFalse();
            nanos++;
            attempt = cluster.begin(HOME, null, attempt);
        }

        nanos += Cluster.UNNAMED_NANOS_MAX;
        for (int tries = 0;
                !"second".equals(attempt.address().getHost()) || !attempt.expected().isEmpty();
                tries++) {
            assertThat(tries).isLessThan(9);
            nanos++;
            attempt = cluster.begin(HOME, WRITE, attempt);
        }
        assertThat(attempt.onResponse(200, "theirs", ALL + "leader=a@https://x:1", "")).isTrue();
        assertThat(late.onResponse(200, ID, LED_BY_A, "")).isTrue();

        assertThat(begin(WRITE).address()).hasHost("x");
        assertThat(begin(WRITE).expected()).isEqualTo("theirs");
    }

    /** To refuse its answer would have the SDK repeat a write that is done. */
    @Test
    void anUnpublishedEndpointMayLeadToAnEarlierRelease() {
        call(null, "", "");

        assertThat(begin(WRITE).onResponse(200, "", "", "")).isTrue();
        assertThat(begin(WRITE).onResponse(421, "", "", "")).isFalse();
    }

    @Test
    void aPublishedEndpointMustProveItsClusterToo() {
        call(null, "", "node=b@https://home:1 node=a@https://a:1");

        assertThat(begin(null).address()).isEqualTo(HOME);
        assertThat(begin(null).onResponse(200, "", "", "")).isFalse();
    }

    @Test
    void anEndpointThatWasPublishedLongAgoMustStillProveItsCluster() {
        call(WRITE, LED_BY_A, NODES + " node=d@https://home:1");
        for (int seconds = 0; seconds < 90; seconds++) {
            nanos += Node.SILENCE_NANOS;
            call(WRITE, LED_BY_A, NODES);
        }
        Cluster.Attempt third =
                cluster.begin(HOME, WRITE, cluster.begin(HOME, WRITE, begin(WRITE)));

        assertThat(third.address()).isEqualTo(HOME);
        assertThat(third.onResponse(200, "", "", "")).isFalse();
    }

    @Test
    void ofTwoFirstAttemptsOnlyOneDecidesWhichClusterIsMeant() {
        Cluster.Attempt first = begin(WRITE);
        Cluster.Attempt second = begin(WRITE);

        assertThat(first.onResponse(200, ID, "", "")).isTrue();
        assertThat(second.onResponse(200, "theirs", "", "")).isFalse();
    }

    @Test
    void anIdleClientKeepsItsCluster() {
        call(WRITE, LED_BY_A, NODES);
        nanos += 2 * Cluster.UNNAMED_NANOS_MAX;
        Cluster.Attempt attempt = begin(WRITE);

        assertThat(attempt.expected()).isEqualTo(ID);
        assertThat(attempt.onResponse(421, "theirs", "", "")).isFalse();
    }

    @Test
    void aRouteThatLacksTheOwnZoneIsSoonAskedForAgain() {
        call(READ, ALL + "leader=a@https://a:1", NODES);
        nanos += Cluster.FAR_ROUTE_NANOS;
        Cluster.Attempt attempt = begin(READ);
        assertThat(attempt.wanted()).isEqualTo("changes route");

        attempt.onResponse(200, ID, LED_BY_A, "");
        nanos += Cluster.FAR_ROUTE_NANOS;

        assertThat(begin(READ).wanted()).isEqualTo("changes");
    }

    @Test
    void theThirdAttemptGoesToTheEndpoint() {
        Cluster.Attempt lost = begin(null);
        call(WRITE, LED_BY_A, NODES);
        lost.end();

        Cluster.Attempt third =
                cluster.begin(HOME, WRITE, cluster.begin(HOME, WRITE, begin(WRITE)));

        assertThat(third.address()).isEqualTo(HOME);
        assertThat(third.expected()).isEqualTo(ID);
    }

    @Test
    void retriesInAnOutageDoNotLengthenThePause() {
        call(WRITE, LED_BY_A, NODES);
        Cluster.Attempt attempt = begin(WRITE);
        for (int i = 0; i < 100; i++) {
            nanos++;
            attempt = cluster.begin(HOME, WRITE, attempt);
        }
        attempt.end();

        nanos += Node.PAUSE_NANOS_MIN;
        call(WRITE, LED_BY_A, NODES);

        assertThat(hostsOf(WRITE)).containsExactly("a");
    }

    @Test
    void aRetryLeavesTheZone() {
        call(
                null,
                "",
                "node=b@https://b:1 node=b@https://b2:1 node=b@https://b3:1 node=c@https://c:1");
        assertThat(cluster.begin(HOME, null, begin(null)).address()).hasHost("c");
    }

    @Test
    void endpointsThatAllFailTakeTurns() {
        Cluster.Attempt attempt = begin(null);
        for (String host : List.of("second", "home", "second", "home")) {
            nanos++;
            attempt = cluster.begin(HOME, null, attempt);
            assertThat(attempt.address()).hasHost(host);
        }
    }

    @Test
    void anAddressThatIsNoLongerPublishedIsNotCalled() {
        call(WRITE, LED_BY_A, NODES);
        nanos += Cluster.UNNAMED_NANOS_MAX + 1;
        assertThat(call(WRITE, "", "node=c@https://c:1")).isEqualTo("home");
        assertThat(List.of(call(WRITE, "", ""), call(READ, "", ""), call(null, "", "")))
                .containsOnly("c");
    }

    @Test
    void aRequestWithAnEndpointOfItsOwnGoesThere() {
        URI other = URI.create("https://other:1");
        assertThat(cluster.begin(other, WRITE, cluster.begin(other, WRITE, null)).address())
                .isEqualTo(other);
        call(WRITE, LED_BY_A, NODES);
        Cluster.Attempt attempt = cluster.begin(other, WRITE, null);
        attempt.onResponse(200, ID, ALL + "leader=x@https://x:1", "node=b@https://x:1");
        assertThat(hostsOf(WRITE)).containsExactly("a");
        assertThat(hostsOf(null)).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "b@http://plain:1",
                "b@ftp://a:1",
                "b@https://u@a:1",
                "b@https://a:1/path",
                "b@https://a:99999",
                "https://a:1",
                "b@",
                ""
            })
    void anAddressWithoutTlsOrOfAnotherFormIsIgnored(String node) {
        call(WRITE, ALL + "leader=" + node, "node=" + node);
        assertThat(call(WRITE, "", "")).isEqualTo("home");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key=%2 first=00000000 last=ffffffff",
                "key=p%20k first=ffffffff last=00000000",
                "key=p%20k first=0 last=x",
                "first=00000000 last=ffffffff"
            })
    void aMalformedRouteIsIgnored(String route) {
        call(WRITE, route + " leader=a@https://a:1", "");
        assertThat(call(WRITE, "", "")).isEqualTo("home");
    }

    @Test
    void theHashesAreThoseOfTheManual() {
        assertThat(KeyHash.of(AttributeValue.fromS("Acme"))).hasValue(0xcfd07dc7L);
        assertThat(KeyHash.of(AttributeValue.fromN("123.4"))).hasValue(0xcd44e9e9L);
        assertThat(KeyHash.of(AttributeValue.fromN("-0.05"))).hasValue(0x773bbcb7L);
        assertThat(KeyHash.of(AttributeValue.fromN("no number"))).isEmpty();
    }

    @Test
    void withoutAZoneRequestsAreSpread() {
        cluster = new Cluster("", null, List.of(), () -> nanos);
        call(WRITE, LED_BY_A, NODES);
        assertThat(hostsOf(null)).containsExactlyInAnyOrder("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pk = :k",
                "#p=:k AND sk >= :s",
                "sk = :s and (pk) = (:k)",
                ":k = #p",
                "sk <= :s AND pk=:k",
                "xpk = :s AND pk = :k"
            })
    void theKeyOfAQueryIsFound(String condition) {
        QueryRequest query =
                QueryRequest.builder()
                        .keyConditionExpression(condition)
                        .expressionAttributeNames(Map.of("#p", "pk"))
                        .expressionAttributeValues(
                                Map.of(":k", KEY, ":s", AttributeValue.fromS("s")))
                        .build();
        assertThat(Objects.requireNonNull(Target.of(query)).keyOf().apply("pk")).isEqualTo(KEY);
    }
}
