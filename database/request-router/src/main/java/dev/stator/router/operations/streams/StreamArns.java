package dev.stator.router.operations.streams;

import dev.stator.api.rules.Arns;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableName;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats and parses stream ARNs, which consist of the table's ARN and the stream's label. */
public final class StreamArns {
    private static final String STREAM = IamResource.Kind.STREAM.infix();
    private static final Pattern OF_ANY_OWNER =
            Pattern.compile("arn:(?:[^:]*:){4}table/([^/]+)/stream/([^/]+)");

    private StreamArns() {}

    /** Returns the stream's ARN in the caller's region and account. */
    static String of(StreamName stream, OperationContext context) {
        return IamResource.of(stream).toArn(context.region(), context.accountId());
    }

    /**
     * Reads an ARN.
     *
     * @throws ApiException if it names no stream, or one that the caller cannot reach
     */
    public static StreamName parse(String arn, OperationContext context) {
        int end = arn.indexOf(STREAM);
        if (end < 0 || !arn.startsWith("arn:")) {
            throw invalid();
        }
        String label = arn.substring(end + STREAM.length());
        TableReference table = table(arn.substring(0, end));
        boolean isOwn =
                table.isOfRegion(context)
                        && table.given()
                                .equals(Arns.arn(table.region(), table.accountId(), table.name()));
        if (!isOwn || label.isEmpty() || label.indexOf('/') >= 0) {
            throw invalid();
        }
        table.checkAccount(context);
        return new StreamName(table.name(), label);
    }

    /** Parses an ARN that is only a pagination marker, and ignores its region and account. */
    static StreamName nameIn(String arn) {
        Matcher parts = OF_ANY_OWNER.matcher(arn);
        if (!parts.matches() || !TableName.isValid(parts.group(1))) {
            throw invalid();
        }
        return new StreamName(parts.group(1), parts.group(2));
    }

    private static TableReference table(String arn) {
        try {
            return TableReference.parse(arn);
        } catch (ApiException e) {
            throw invalid();
        }
    }

    static ApiException invalid() {
        return ApiException.validation("Invalid StreamArn");
    }
}
