package dev.stator.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.replication.NodeId;
import dev.stator.simulator.check.ReferencePolicy.Rule;
import dev.stator.simulator.check.ReferencePolicy.User;
import dev.stator.simulator.check.ReferencePolicy.Users;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SignedRequest;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The edges of what the checker lets pass. Each test begins when a Deny has just been sent. */
class PolicyCheckerTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String ARN = "arn:aws:dynamodb:local:000000000000:table/orders";
    private static final DescribeAccess ORDERS =
            new DescribeAccess(ClientCall.ACCOUNT, "orders", Optional.empty());
    private static final NodeId NODE = new NodeId(0xA, 1);
    private static final Address ROUTER = new Address(NODE, Address.Role.ROUTER, 0);
    private static final User APP = new User("app", Optional.empty());
    private static final ReferencePolicy DENY =
            new ReferencePolicy(
                    "v1",
                    List.of(
                            new Rule(
                                    false,
                                    new Users.Only("app"),
                                    List.of("*"),
                                    ARN,
                                    Optional.empty())));

    private final Simulation simulation = new Simulation(1, new Trace(0, _ -> {}));
    private final Violations violations = new Violations(simulation);
    private final PolicyChecker checker =
            new PolicyChecker(simulation, new Guarantees(simulation, true), violations, _ -> false);

    @BeforeEach
    void sendDeny() {
        checker.monitor(ARN, ORDERS);
        checker.changing(ARN, DENY);
    }

    /** Returns whether the checker lets this decision pass. */
    private boolean passes(boolean isAllowed) {
        SignedRequest signed =
                new SignedRequest(Principal.user(ClientCall.ACCOUNT, "app", false), false);
        signed.arrivesAt(new SignedRequest.RouterIncarnation(NODE, "a1", 1));
        signed.audited(new Decision(Decision.Effect.EXPLICIT_DENY, Policy.Kind.RESOURCE, ""), true);
        List<Permission> needs = List.of(new Permission("Scan", ARN, List.of()));
        checker.decided(
                new PolicyChecker.UserCall(APP, needs, signed, simulation.nowNanos()), isAllowed);
        return violations.isEmpty();
    }

    private void ask() {
        checker.sent(new Envelope(ROUTER, Address.admin(NODE), new AdminCall(1, ORDERS)));
    }

    private void answer(AdminResponse response) {
        checker.routerReceived(
                new Envelope(Address.admin(NODE), ROUTER, new AdminAnswer(1, response)));
    }

    @Test
    void aChangeOfUnknownOutcomeMayDecideOrNot() {
        simulation.runFor(60 * SECOND);
        assertThat(passes(false)).isTrue();
        assertThat(passes(true)).isTrue();
    }

    @Test
    void aConfirmedDenyMustHoldAfterFiveSeconds() {
        checker.confirmed(ARN);
        simulation.runFor(5 * SECOND - 1);
        assertThat(passes(true)).isTrue();
        simulation.runFor(1);
        assertThat(passes(true)).isFalse();
    }

    @Test
    void aDeletedDenyMustEndAfterFiveSeconds() {
        checker.confirmed(ARN);
        simulation.runFor(SECOND);
        checker.changing(ARN, ReferencePolicy.NONE);
        checker.confirmed(ARN);
        simulation.runFor(5 * SECOND - 1);
        assertThat(passes(false)).isTrue();
        simulation.runFor(1);
        assertThat(passes(false)).isFalse();
    }

    @Test
    void aRouterThatWasRefusedHasFiveMoreSeconds() {
        checker.confirmed(ARN);
        simulation.runFor(4 * SECOND);
        ask();
        answer(new AdminResponse.NotLeader(Optional.empty()));
        simulation.runFor(5 * SECOND);
        assertThat(passes(true)).isTrue();
        simulation.runFor(1);
        assertThat(passes(true)).isFalse();
    }

    @Test
    void aRouterThatWasAnsweredHasNoExcuse() {
        checker.confirmed(ARN);
        ask();
        answer(AdminResponse.Access.MISSING);
        simulation.runFor(5 * SECOND);
        assertThat(passes(true)).isFalse();
    }

    @Test
    void aRouterThatWasRefusedAndThenAnsweredHasNoExcuse() {
        checker.confirmed(ARN);
        simulation.runFor(4 * SECOND);
        ask();
        answer(new AdminResponse.NotLeader(Optional.empty()));
        ask();
        answer(AdminResponse.Access.MISSING);
        simulation.runFor(SECOND);
        assertThat(passes(true)).isFalse();
    }

    @Test
    void aRouterWithoutAnAnswerMayMissADenyUntilItShouldHaveAskedAgain() {
        checker.confirmed(ARN);
        ask();
        simulation.runFor(10 * SECOND);
        assertThat(passes(true)).isTrue();
        simulation.runFor(1);
        assertThat(passes(true)).isFalse();
    }

    @Test
    void aRouterThatIsCutOffMustKeepADenyThatItHasKnown() {
        checker.confirmed(ARN);
        simulation.runFor(5 * SECOND);
        assertThat(passes(false)).isTrue();
        ask();
        simulation.runFor(2 * SECOND);
        assertThat(passes(true)).isFalse();
    }

    @Test
    void aConfirmedPolicyMustBeShown() {
        checker.checkRead(ARN, Optional.empty(), simulation.nowNanos());
        checker.checkRead(ARN, DENY.json(), simulation.nowNanos());
        checker.confirmed(ARN);
        assertThat(violations.found()).isEmpty();
        checker.checkRead(ARN, Optional.empty(), simulation.nowNanos());
        assertThat(violations.found()).hasSize(1);
    }
}
