package dev.stator.server.json;

import dev.stator.core.operations.api.ThrottlingResponse;
import dev.stator.core.operations.nodes.ConfigureThrottlingRequest;
import dev.stator.core.wire.Quotas;
import dev.stator.core.wire.ThrottlingChange;
import dev.stator.core.wire.ThrottlingChange.Parameter;
import dev.stator.core.wire.ThrottlingMode;
import dev.stator.core.wire.ThrottlingSetting;
import dev.stator.model.error.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;

/** ConfigureThrottling of operators. */
final class ThrottlingCodec {
    private static final Pattern ACCOUNT = Pattern.compile("[0-9]{12}");

    private ThrottlingCodec() {}

    static ConfigureThrottlingRequest read(RequestReader in) {
        Optional<ThrottlingMode> mode = Optional.empty();
        Optional<String> account = Optional.empty();
        boolean resets = false;
        List<ThrottlingChange.Value> values = new ArrayList<>();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Mode" -> mode = Optional.of(mode(in.string()));
                case "Account" -> account = Optional.of(account(in.string()));
                case "Reset" -> resets = in.bool();
                default ->
                        values.add(new ThrottlingChange.Value(parameter(member), in.longInteger()));
            }
        }
        in.endRequest();
        return new ConfigureThrottlingRequest(new ThrottlingChange(mode, account, resets, values));
    }

    private static ThrottlingMode mode(String word) {
        return ThrottlingMode.named(word)
                .orElseThrow(
                        () -> ApiException.validation("Mode must be off, report or provisioned"));
    }

    private static String account(String text) {
        if (!ACCOUNT.matcher(text).matches()) {
            throw ApiException.validation("Account must have 12 digits");
        }
        return text;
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

    static void write(ThrottlingResponse response, JsonGenerator out) {
        ThrottlingSetting setting = response.setting();
        out.writeArrayPropertyStart("Accounts");
        setting.accountQuotas()
                .forEach((account, quotas) -> {
                    out.writeStartObject();
                    out.writeStringProperty("Account", account);
                    write(quotas, out);
                    out.writeEndObject();
                });
        out.writeEndArray();
        out.writeStringProperty("Mode", response.mode().word());
        out.writeStringProperty(
                "ModeSetBy", setting.mode().isPresent() ? "OPERATOR" : "CONFIGURATION");
        write(Parameter.PARTITION_READ_UNITS, setting.partitionCaps().readUnits(), out);
        write(Parameter.PARTITION_WRITE_UNITS, setting.partitionCaps().writeUnits(), out);
        write(Parameter.BURST_SECONDS, setting.burstSeconds(), out);
        write(Parameter.DOUBLING_SECONDS, setting.doublingSeconds(), out);
        write(setting.quotas(), out);
    }

    private static void write(Quotas quotas, JsonGenerator out) {
        write(Parameter.TABLE_READ_UNITS, quotas.table().readUnits(), out);
        write(Parameter.TABLE_WRITE_UNITS, quotas.table().writeUnits(), out);
        write(Parameter.ACCOUNT_READ_UNITS, quotas.account().readUnits(), out);
        write(Parameter.ACCOUNT_WRITE_UNITS, quotas.account().writeUnits(), out);
    }

    private static void write(Parameter parameter, long number, JsonGenerator out) {
        out.writeNumberProperty(parameter.member(), number);
    }
}
