package dev.stator.controlplane.autoadmin.tables;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ChangePolicy;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.admin.AdminRequest.DescribePolicy;
import dev.stator.protocol.admin.AdminResponse;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PolicyTaskTest {
    private static final String TABLE = "orders";
    private static final int LONG_ENOUGH_MILLIS = 5_000;
    private static final String NOT_FOUND =
            "Resource-based policy not found for the provided ResourceArn: ";

    private final SmallWorld world = new SmallWorld(1);

    @BeforeEach
    void createTable() {
        world.lead(NODE_A);
        world.run(500);
        world.ask(new CreateTable(wanted(TABLE)));
        world.run(LONG_ENOUGH_MILLIS);
    }

    private static AdminRequest change(Optional<String> policy, Optional<String> expected) {
        return new ChangePolicy(ACCOUNT, TABLE, policy, expected);
    }

    private Optional<String> revisionAfter(AdminRequest request) {
        return policy(request).revisionId();
    }

    private Optional<String> put(String policy) {
        return revisionAfter(change(Optional.of(policy), Optional.empty()));
    }

    private AdminResponse.Policy policy(AdminRequest request) {
        AdminResponse response = world.ask(request);
        if (response instanceof AdminResponse.Policy policy) {
            return policy;
        }
        throw new AssertionError("not a policy: " + response);
    }

    private AdminResponse.Policy present() {
        return policy(new DescribePolicy(ACCOUNT, TABLE));
    }

    private String refused(AdminRequest request) {
        AdminResponse response = world.ask(request);
        if (response instanceof AdminResponse.Failed(ApiError error)) {
            return error.message();
        }
        throw new AssertionError("did not fail: " + response);
    }

    @Test
    void aPolicyOutlastsTheLeader() {
        Optional<String> revision = put("{1}");
        assertThat(revision).isPresent();
        world.lead(NODE_B);
        world.run(500);
        assertThat(present()).isEqualTo(new AdminResponse.Policy(Optional.of("{1}"), revision));
        assertThat(put("{1}")).as("nothing changed").isEqualTo(revision);
        assertThat(put("{2}").map(Long::valueOf).orElseThrow())
                .isGreaterThan(Long.valueOf(revision.orElseThrow()));
    }

    @Test
    void whoKnowsAnotherPolicyIsRefused() {
        String old = put("{1}").orElseThrow();
        String last = put("{2}").orElseThrow();
        assertThat(refused(change(Optional.of("{3}"), Optional.of(old))))
                .isEqualTo(
                        NOT_FOUND
                                + "Requested update for policy with revision id "
                                + old
                                + ", but the policy associated to target table orders has revision"
                                + " id "
                                + last
                                + ".");
        assertThat(refused(change(Optional.of("{3}"), Optional.of("NO_POLICY"))))
                .isEqualTo(
                        NOT_FOUND
                                + "Requested policy update expecting none to be present for table"
                                + " orders, but a policy exists with revision id "
                                + last
                                + ".");
        assertThat(revisionAfter(change(Optional.empty(), Optional.of(last))))
                .as("the one that was deleted")
                .contains(last);
        assertThat(refused(change(Optional.empty(), Optional.of(last))))
                .isEqualTo(
                        NOT_FOUND
                                + "Requested update for policy with revision id "
                                + last
                                + ", but table orders has no associated policy.");
        assertThat(revisionAfter(change(Optional.of("{3}"), Optional.of("NO_POLICY")))).isPresent();
    }

    @Test
    void whereThereNeverWasAPolicyThereIsNoRevision() {
        AdminRequest delete = change(Optional.empty(), Optional.empty());
        assertThat(revisionAfter(delete)).isEmpty();
        String put = put("{1}").orElseThrow();
        assertThat(revisionAfter(delete)).contains(put);
        assertThat(revisionAfter(delete).map(Long::valueOf).orElseThrow())
                .as("of the deletion")
                .isGreaterThan(Long.valueOf(put));
        assertThat(present().document()).isEmpty();
    }

    @Test
    void aPolicyGoesWithItsTable() {
        put("{1}");
        world.crash(NODE_C); // So the deletion takes a while.
        world.begin(new DeleteTable(ACCOUNT, TABLE));
        assertThat(refused(change(Optional.of("{2}"), Optional.empty())))
                .endsWith("Table is being deleted: orders");
        world.restart(NODE_C);
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(refused(new DescribePolicy(ACCOUNT, TABLE))).endsWith("Table: orders not found");
        world.ask(new CreateTable(wanted(TABLE)));
        assertThat(present())
                .isEqualTo(new AdminResponse.Policy(Optional.empty(), Optional.empty()));
    }

    @Test
    void aTableMayBeginWithAPolicy() {
        world.ask(new CreateTable(wanted("other"), Optional.of("{1}")));
        assertThat(policy(new DescribePolicy(ACCOUNT, "other")).document()).contains("{1}");
    }
}
