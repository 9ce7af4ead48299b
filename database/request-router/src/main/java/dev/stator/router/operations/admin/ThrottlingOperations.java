package dev.stator.router.operations.admin;

import dev.stator.model.admin.CapacityCall;
import dev.stator.model.admin.CapacityCall.AccountQuotas;
import dev.stator.model.admin.CapacityCall.UnitQuotas;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.protocol.throttling.ThrottlingChange;
import dev.stator.protocol.throttling.ThrottlingChange.Parameter;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Shows or changes the setting of throttling, for {@code stator admin throttling}. */
final class ThrottlingOperations {
    private static final Pattern ACCOUNT = Pattern.compile("[0-9]{12}");

    private ThrottlingOperations() {}

    static void configure(CapacityCall.ConfigureThrottling call, OperationContext context) {
        CallMembers.require(
                call.account().stream().allMatch(ACCOUNT.asMatchPredicate()),
                "Account must have 12 digits");
        List<ThrottlingChange.Value> values = new ArrayList<>();
        call.numbers()
                .forEach((member, number) ->
                        values.add(new ThrottlingChange.Value(parameter(member), number)));
        ThrottlingChange change =
                new ThrottlingChange(
                        call.mode().map(ThrottlingOperations::mode),
                        call.account(),
                        call.reset(),
                        values);
        ControlPlane.forward(
                context,
                change.changesNothing()
                        ? new AdminRequest.DescribeThrottling()
                        : new AdminRequest.ChangeThrottling(change),
                AdminResponse.ThrottlingInForce.class,
                reported ->
                        context.answer(
                                new OperatorResponse<>(
                                        call, of(reported.mode(), reported.setting()))));
    }

    private static ThrottlingMode mode(String word) {
        return ThrottlingMode.named(word)
                .orElseThrow(
                        () -> ApiException.validation("Mode must be off, report or provisioned"));
    }

    /** An unknown member is refused: the operator would take a misspelt limit to be in force. */
    private static Parameter parameter(String member) {
        for (Parameter parameter : Parameter.values()) {
            if (parameter.member().equals(member)) {
                return parameter;
            }
        }
        throw ApiException.validation("The setting of throttling has no member " + member);
    }

    private static CapacityCall.Throttling of(ThrottlingMode mode, ThrottlingSetting setting) {
        List<AccountQuotas> accounts = new ArrayList<>();
        setting.accountQuotas()
                .forEach((account, own) -> accounts.add(new AccountQuotas(account, quotas(own))));
        return new CapacityCall.Throttling(
                accounts,
                mode.word(),
                setting.mode().isPresent() ? "OPERATOR" : "CONFIGURATION",
                setting.partitionCaps().readUnits(),
                setting.partitionCaps().writeUnits(),
                setting.burstSeconds(),
                setting.doublingSeconds(),
                quotas(setting.quotas()));
    }

    private static UnitQuotas quotas(Quotas quotas) {
        return new UnitQuotas(
                quotas.table().readUnits(),
                quotas.table().writeUnits(),
                quotas.account().readUnits(),
                quotas.account().writeUnits());
    }
}
