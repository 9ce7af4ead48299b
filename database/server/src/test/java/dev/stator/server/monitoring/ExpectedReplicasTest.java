package dev.stator.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.GroupReport;
import dev.stator.protocol.admin.MemberReport;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ExpectedReplicasTest {
    private static final int GROUPS = 2_500;

    private final ExpectedReplicas expected = new ExpectedReplicas();

    /** Node b is a member of the even groups, none of which has a leader. */
    private static AdminResponse list(AdminRequest request) {
        AdminRequest.ListGroups list = (AdminRequest.ListGroups) request;
        long last = Math.min(GROUPS, list.after() + list.limit());
        return new AdminResponse.Groups(
                LongStream.rangeClosed(list.after() + 1, last)
                        .mapToObj(group ->
                                new GroupReport(
                                        group,
                                        "songs",
                                        "",
                                        List.of(
                                                new MemberReport(
                                                        group % 2 == 0 ? "b" : "c",
                                                        Member.Role.STORAGE,
                                                        0))))
                        .toList(),
                last < GROUPS);
    }

    private static Set<GroupId> upTo(long last) {
        return LongStream.rangeClosed(1, last).mapToObj(GroupId::new).collect(Collectors.toSet());
    }

    @Test
    void nothingIsKnownBeforeTheControlPlaneAnswers() {
        expected.update(
                Map.of("b", Set.of()),
                FeatureLevel.HIGHEST,
                _ -> new AdminResponse.Failed(new ApiError.ServiceUnavailable("no leader")));
        assertThat(expected.missing("b", Set.of())).isEmpty();
        assertThat(expected.isComplete()).isFalse();
    }

    @Test
    void replicasAreMissingUntilTheyArrive() {
        expected.update(Map.of("b", upTo(100)), FeatureLevel.HEALTH, ExpectedReplicasTest::list);
        assertThat(expected.missing("b", upTo(100))).hasValue(1_200);
        assertThat(expected.missing("b", upTo(GROUPS - 1))).hasValue(1);
        assertThat(expected.isComplete()).isFalse();

        expected.update(Map.of("b", upTo(GROUPS)), FeatureLevel.HEALTH, ExpectedReplicasTest::list);
        assertThat(expected.isComplete()).isTrue();
        assertThat(expected.missing("b", upTo(100))).as("after tables were deleted").hasValue(0);
    }

    @Test
    void aNodeAsksOnlyForItsOwnGroups() {
        expected.update(
                Map.of("b", upTo(100)),
                FeatureLevel.GROUPS_OF_NODE,
                request -> {
                    var own = (AdminRequest.ListGroupsOf) request;
                    assertThat(own.nodeName()).isEqualTo("b");
                    return list(new AdminRequest.ListGroups(own.after(), own.limit()));
                });

        assertThat(expected.missing("b", upTo(100))).hasValue(1_200);
    }

    /** While tables are created, the newest groups are always missing. */
    @Test
    void groupsThatWereCompleteAreListedAgainOnlyAfterInvalidation() {
        List<Long> pages = new ArrayList<>();
        Runnable update =
                () ->
                        expected.update(
                                Map.of("b", upTo(2_401)),
                                FeatureLevel.HEALTH,
                                request -> {
                                    pages.add(((AdminRequest.ListGroups) request).after());
                                    return list(request);
                                });
        update.run();
        update.run();
        expected.invalidate();
        update.run();
        assertThat(pages).containsExactly(0L, 1_000L, 2_000L, 2_401L, 0L, 1_000L, 2_000L);
    }
}
