package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.PolicyDocument;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.operations.tables.DeleteResourcePolicyRequest;
import dev.stator.router.operations.tables.GetResourcePolicyRequest;
import dev.stator.router.operations.tables.PutResourcePolicyRequest;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResourcePoliciesTest {
    private static final String ARN =
            "arn:aws:dynamodb:eu-stator-1:123456789012:table/" + Requests.HASH;
    private static final PolicyDocument POLICY = new PolicyDocument("{}", false);

    private final FakeCluster cluster = Requests.clusterWithTables();

    private static ApiRequest put(String arn, PolicyDocument policy) {
        return new PutResourcePolicyRequest(arn, policy, Optional.empty(), false);
    }

    @Test
    void aPolicyIsKeptUntilItIsDeleted() {
        GetResourcePolicyRequest get = new GetResourcePolicyRequest(ARN);
        ApiError none =
                new ApiError.PolicyNotFound(
                        "Resource-based policy not found for the provided ResourceArn: " + ARN);
        assertThat(cluster.refuse(get)).isEqualTo(none);
        assertThat(
                        cluster.run(put(ARN, POLICY), PutResourcePolicyRequest.Response.class)
                                .revisionId())
                .isEqualTo(FakeCluster.POLICY_REVISION);
        assertThat(cluster.run(get, GetResourcePolicyRequest.Response.class))
                .isEqualTo(
                        new GetResourcePolicyRequest.Response("{}", FakeCluster.POLICY_REVISION));
        cluster.run(
                new DeleteResourcePolicyRequest(ARN, Optional.empty()),
                DeleteResourcePolicyRequest.Response.class);
        assertThat(cluster.refuse(get)).isEqualTo(none);
    }

    /** Nobody would be kept out. */
    @Test
    void whatDeniesIsRefusedBelowItsLevel() {
        ApiRequest denying = put(ARN, new PolicyDocument("{}", true));
        cluster.run(denying, PutResourcePolicyRequest.Response.class);
        cluster.featureLevel = FeatureLevel.POLICIES - 1;
        assertThat(cluster.refuse(denying)).isEqualTo(FeatureLevel.notYet(FeatureLevel.POLICIES));
    }

    @Test
    void resourcesAreRefusedInWordsOfTheirOwn() {
        String table = "arn:aws:dynamodb:eu-stator-1:123456789012:table/abc";
        assertThat(refusal("abc")).endsWith("ARNs must start with 'arn:': abc");
        assertThat(refusal("arn:aws:s3:::abc"))
                .endsWith("Provided Arn is not a DynamoDB resource arn: arn:aws:s3:::abc");
        assertThat(refusal(table + "/index/byX"))
                .endsWith(
                        "Invalid resource arn provided, only table or stream is accepted. Provided"
                                + " resource arn: "
                                + table
                                + "/index/byX");
        assertThat(refusal(table + "/stream/x"))
                .startsWith("Tags and policies of streams are not available before");
        String elsewhere = table.replace("eu-stator-1", "eu-west-1");
        assertThat(refusal(elsewhere))
                .isEqualTo(
                        "One or more parameter values were invalid: Invalid resource Arn: "
                                + elsewhere);
        assertThat(refusal(table.replace("123456789012", "999999999999")))
                .startsWith("This action is only supported by accounts that match");
        assertThat(refusal(table)).isEqualTo("Requested resource not found: Table: abc not found");
    }

    private String refusal(String arn) {
        String message = cluster.refuse(new GetResourcePolicyRequest(arn)).message();
        assertThat(cluster.refuse(put(arn, POLICY)).message()).isEqualTo(message);
        return message;
    }
}
