package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.OnDemandThroughput;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.WarmThroughput;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Reads the three kinds of throughput of a table or of a global secondary index. */
final class ThroughputReader {
    private @Nullable ProvisionedThroughput provisioned;
    private @Nullable OnDemandThroughput onDemand;
    private @Nullable WarmThroughput warm;

    /**
     * Reads the member and returns true if it is a throughput.
     *
     * @param parent the path of the enclosing structure with a trailing dot, or empty
     */
    boolean read(String member, String parent, RequestReader in, Violations violations) {
        switch (member) {
            case "ProvisionedThroughput" ->
                    provisioned = provisioned(in, parent + "provisionedThroughput", violations);
            case "OnDemandThroughput" -> onDemand = onDemand(in);
            case "WarmThroughput" -> warm = warm(in);
            default -> {
                return false;
            }
        }
        return true;
    }

    ThroughputSettings settings() {
        return new ThroughputSettings(
                Optional.ofNullable(provisioned),
                Optional.ofNullable(onDemand),
                Optional.ofNullable(warm));
    }

    static ProvisionedThroughput provisioned(RequestReader in, String path, Violations violations) {
        Units units = Units.read(in, "ReadCapacityUnits", "WriteCapacityUnits");
        MemberConstraints.WRITE_CAPACITY_UNITS.checkRequired(path, units.write(), violations);
        MemberConstraints.READ_CAPACITY_UNITS.checkRequired(path, units.read(), violations);
        return new ProvisionedThroughput(
                units.read() == null ? 1 : units.read(), units.write() == null ? 1 : units.write());
    }

    static OnDemandThroughput onDemand(RequestReader in) {
        Units units = Units.read(in, "MaxReadRequestUnits", "MaxWriteRequestUnits");
        return new OnDemandThroughput(optional(units.read()), optional(units.write()));
    }

    private static WarmThroughput warm(RequestReader in) {
        Units units = Units.read(in, "ReadUnitsPerSecond", "WriteUnitsPerSecond");
        return new WarmThroughput(optional(units.read()), optional(units.write()));
    }

    private static OptionalLong optional(@Nullable Long units) {
        return units == null ? OptionalLong.empty() : OptionalLong.of(units);
    }

    /** Read and write units. Each is null if the request lacks it. */
    private record Units(@Nullable Long read, @Nullable Long write) {
        static Units read(RequestReader in, String readMember, String writeMember) {
            Long read = null;
            Long write = null;
            in.beginStructure(Position.MEMBER);
            String member;
            while ((member = in.nextMember()) != null) {
                if (member.equals(readMember)) {
                    read = in.longInteger();
                } else if (member.equals(writeMember)) {
                    write = in.longInteger();
                } else {
                    in.skip();
                }
            }
            return new Units(read, write);
        }
    }
}
