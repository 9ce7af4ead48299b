package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.router.routing.GatedWorld.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Denial;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.routing.GatedWorld.Client;
import dev.stator.router.routing.GatedWorld.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeniedPartsTest {
    private static final Caller NOBODY =
            GatedWorld.caller(new Principal(ACCOUNT, "alice", Map.of(), List.of(), null, false));

    private final GatedWorld cluster = new GatedWorld(1, FeatureLevel.HIGHEST);
    private final List<Denial> taken = new ArrayList<>();

    private record TwoParts() implements RequestKeys {
        @Override
        public @Nullable List<String> valuesOf(
                ConditionKey key, String tag, @Nullable TableDescriptor table) {
            return null;
        }

        @Override
        public List<RequestKeys> parts(@Nullable TableDescriptor table) {
            return List.of(NONE, NONE);
        }
    }

    private Client run(Caller caller, Consumer<OperationContext> withTable) {
        Script script =
                new Script(
                        Operation.BATCH_EXECUTE_STATEMENT,
                        context -> {
                            context.authorize(
                                    IamAction.PARTIQL_SELECT,
                                    TableReference.named(ORDERS),
                                    new TwoParts());
                            context.findTable(ORDERS, _ -> withTable.accept(context));
                        });
        return cluster.run(new Client(), caller, script);
    }

    private void takeAndAnswer(OperationContext context) {
        context.takeDenials(denials -> {
            taken.addAll(denials);
            context.answer(LittleCluster.DONE);
        });
    }

    @Test
    void theDenialsOfATablesPolicyAreReportedAndPassedToTheOperation() {
        cluster.ask(GatedWorld.change("Deny Closed"));

        Client client = run(GatedWorld.ALICE, this::takeAndAnswer);

        assertThat(client.isAnswered).isTrue();
        assertThat(client.decisions).hasSize(2).noneMatch(Decision::allows);
        assertThat(taken)
                .hasSize(2)
                .allMatch(it -> it.error().message().endsWith("resource-based policy"));
    }

    @Test
    void aDenialThatIsNotTakenEndsTheRequest() {
        assertThat(run(NOBODY, context -> context.answer(LittleCluster.DONE)).error)
                .isInstanceOf(ApiError.AccessDenied.class);
        assertThat(run(NOBODY, context -> context.fail(RouterErrors.NO_SUCH_TABLE)).error)
                .isInstanceOf(ApiError.AccessDenied.class);
    }

    @Test
    void aDenialThatIsOnlyLoggedIsNotPassedToTheOperation() {
        cluster.onlyLogs = true;

        Client client = run(NOBODY, this::takeAndAnswer);

        assertThat(client.isAnswered).isTrue();
        assertThat(client.wasLetPass).isTrue();
        assertThat(taken).isEmpty();
    }
}
