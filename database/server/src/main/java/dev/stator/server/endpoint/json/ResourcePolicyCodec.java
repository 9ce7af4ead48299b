package dev.stator.server.endpoint.json;

import dev.stator.api.rules.RestoredPolicies;
import dev.stator.api.shapes.PolicyDocument;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.Policy;
import dev.stator.router.operations.tables.DeleteResourcePolicyRequest;
import dev.stator.router.operations.tables.GetResourcePolicyRequest;
import dev.stator.router.operations.tables.PutResourcePolicyRequest;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Reads and writes the JSON of PutResourcePolicy, GetResourcePolicy and DeleteResourcePolicy. The
 * member RestoredFrom is Stator's own, for {@code stator import --create}.
 */
final class ResourcePolicyCodec {
    private static final StringMember REVISION =
            new StringMember("expectedRevisionId", 1, 255, false);

    /**
     * The bound of a restored policy. It is over twice that of a new one, since the stored form has
     * accounts as ARNs.
     */
    private static final int STORED_BYTES_MAX = 49_152;

    private static final Pattern RESTORED_FROM =
            Pattern.compile("table/([\\w.-]{1,255})(?:/stream/([\\dT:.-]{1,64}))?");

    private @Nullable String resourceArn;
    private @Nullable String policy;
    private @Nullable String expectedRevisionId;
    private boolean mayRemoveSelfAccess;
    private @Nullable String restoredFrom;

    private ResourcePolicyCodec() {}

    static PutResourcePolicyRequest readPut(RequestReader in) {
        ResourcePolicyCodec members = read(in);
        String arn = members.check(true);
        String text = members.policy == null ? "" : members.policy;
        Optional<RestoredPolicies.Name> from =
                Optional.ofNullable(members.restoredFrom).map(ResourcePolicyCodec::nameOf);

        return new PutResourcePolicyRequest(
                arn,
                from.isPresent() ? stored(text) : PolicyReader.read(text, arn.contains("/stream/")),
                Optional.ofNullable(members.expectedRevisionId),
                members.mayRemoveSelfAccess,
                from);
    }

    private static RestoredPolicies.Name nameOf(String text) {
        Matcher parts = RESTORED_FROM.matcher(text);
        if (!parts.matches()) {
            throw ApiException.validation(
                    "RestoredFrom must be table/NAME or table/NAME/stream/LABEL");
        }
        return new RestoredPolicies.Name(parts.group(1), Optional.ofNullable(parts.group(2)));
    }

    /**
     * Accepts every policy that a router can evaluate, as an earlier version may have stored it.
     */
    private static PolicyDocument stored(String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length > STORED_BYTES_MAX) {
            throw ApiException.validation(
                    "Maximum policy size of " + STORED_BYTES_MAX + " bytes exceeded");
        }
        try {
            PolicyReader.parse("", Policy.Kind.RESOURCE, text);
        } catch (IllegalArgumentException wrong) {
            throw ApiException.validation("Invalid policy document: " + wrong.getMessage());
        }
        return new PolicyDocument(text, RestoredPolicies.denies(text));
    }

    static GetResourcePolicyRequest readGet(RequestReader in) {
        return new GetResourcePolicyRequest(read(in).check(false));
    }

    static DeleteResourcePolicyRequest readDelete(RequestReader in) {
        ResourcePolicyCodec members = read(in);
        return new DeleteResourcePolicyRequest(
                members.check(false), Optional.ofNullable(members.expectedRevisionId));
    }

    private static ResourcePolicyCodec read(RequestReader in) {
        ResourcePolicyCodec members = new ResourcePolicyCodec();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "ResourceArn" -> members.resourceArn = in.string();
                case "Policy" -> members.policy = in.string();
                case "ExpectedRevisionId" -> members.expectedRevisionId = in.string();
                case "ConfirmRemoveSelfResourceAccess" -> members.mayRemoveSelfAccess = in.bool();
                case "RestoredFrom" -> members.restoredFrom = in.string();

                default -> in.skip();
            }
        }
        in.endRequest();
        return members;
    }

    /** Checks the constraints of the service model, and returns the ARN. */
    private String check(boolean needsPolicy) {
        Violations violations = new Violations();
        if (resourceArn == null) {
            violations.addNull("resourceArn");
        }
        if (needsPolicy && policy == null) {
            violations.addNull("policy");
        }
        REVISION.check(expectedRevisionId, violations);
        violations.throwIfAny();
        return resourceArn == null ? "" : resourceArn;
    }

    static void write(PutResourcePolicyRequest.Response response, JsonGenerator out) {
        out.writeStringProperty("RevisionId", response.revisionId());
    }

    static void write(GetResourcePolicyRequest.Response response, JsonGenerator out) {
        out.writeStringProperty("Policy", response.policy());
        out.writeStringProperty("RevisionId", response.revisionId());
    }

    static void write(DeleteResourcePolicyRequest.Response response, JsonGenerator out) {
        StringsWriter.writeOptional("RevisionId", response.revisionId(), out);
    }
}
