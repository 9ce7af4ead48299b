package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.error.ApiException;
import dev.stator.model.policy.Policy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the texts, ' stands for ". */
class PolicyReaderTest {
    private static final String STATEMENT =
            "{'Sid':'one','Effect':'Allow','Principal':{'AWS':'arn:aws:iam::123456789012:root'},"
                    + "'Action':'dynamodb:GetItem','Resource':'*','Condition':{'Bool':{'a':['b']}}}";
    private static final String CANONICAL =
            "{'Version':'2012-10-17','Statement':[" + STATEMENT + "]}";

    private static String read(String policy) {
        return PolicyReader.read(policy.replace('\'', '"'), false).text().replace('"', '\'');
    }

    @Test
    void formsOfOnePolicyAreReadAlike() {
        assertThat(read(CANONICAL)).isEqualTo(CANONICAL);
        assertThat(
                        read(
                                """
                                { 'Statement': {
                                    'Condition': { 'Bool': { 'a': [ 'b' ] } },
                                    'Resource': [ '*' ],
                                    'Action': [ 'dynamodb:GetItem' ],
                                    'Principal': { 'AWS': [ '123456789012', 'arn:aws:iam::123456789012:root' ] },
                                    'Effect': 'allow',
                                    'Sid': 'one'
                                  },
                                  'Version': '2012-10-17' }
                                """))
                .isEqualTo(CANONICAL);
        assertThat(read("{'Statement':[" + STATEMENT + "]}")).startsWith("{'Version':'2008-10-17'");
    }

    @Test
    void notPrincipalAndTheTypesOfValuesAreKept() {
        String policy =
                CANONICAL.replace("Principal", "NotPrincipal").replace("['b']", "[true,1,1.5]");
        assertThat(read(policy)).isEqualTo(policy);
    }

    @Test
    void aStreamsPolicyMayNameTheActionsOfStreams() {
        String policy = CANONICAL.replace("GetItem", "GetRecords").replace('\'', '"');
        assertThat(PolicyReader.read(policy, true).text()).isEqualTo(policy);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiter = '|',
            textBlock =
                    """
                    GetItem | DeleteTabel | action names are invalid: "dynamodb:DeleteTabel"
                    GetItem | ExecuteStatement | action names are invalid
                    GetItem | ListStreams | action names are invalid
                    GetItem | RestoreTableFromBackup | action names are invalid
                    GetItem | DescribeLimits | action names are invalid
                    'AWS' | 'Service' | invalid service principal
                    'Bool' | 'DateLessThan' | Invalid value for DateLessThan
                    'Bool' | 'NotIpAddress' | Invalid value for NotIpAddress
                    """)
    void whatTheServiceRefusesIsRefusedAndStillReadIfItIsStored(
            String right, String wrong, String why) {
        String policy = CANONICAL.replace(right, wrong).replace('\'', '"');
        assertThatThrownBy(() -> PolicyReader.read(policy, true)).hasMessageContaining(why);
        assertThat(PolicyReader.parse("stored", Policy.Kind.RESOURCE, policy).statements())
                .hasSize(1);
    }

    @Test
    void aPolicyReportsWhetherItDenies() {
        String denying = CANONICAL.replace("Allow", "Deny").replace('\'', '"');
        assertThat(PolicyReader.read(denying, false).denies()).isTrue();
        assertThat(PolicyReader.read(CANONICAL.replace('\'', '"'), false).denies()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiter = '|',
            value = {
                "{} | Syntax error at position (1,3)",
                "[] | This policy contains invalid Json",
                "null | This text appears not to be a policy",
                "{not json | This policy contains invalid Json",
                "`` | This policy contains invalid Json",
                "{'Statement':[]} | Could not parse the policy: Statement is empty!",
                "{'Statement':{'Condition':{'Same':{}}}} | Unknown condition operator Same",
                "{'Statement':[{'Effect':'Allow','Principal':{'AWS':'a'},'Action':'*'}]}"
                        + "| Missing required field Resource",
                "{'Statement':{'Principal':'123456789012'}} | Syntax error at position (1,27)",
                "{'Statement':{'Effect':'Allow','Principal':{'AWS':'a'},'Resource':'*',"
                        + "'Action':['dynamodb:GetRecords','s3:Get','dynamodb:*']}}| The following"
                        + " action names are invalid: 'dynamodb:GetRecords', 's3:Get'"
            })
    void whatIsNoPolicyIsRefused(String policy, String why) {
        expectRefusal(
                policy,
                "One or more parameter values were invalid: Invalid policy document: " + why);
    }

    @Test
    void otherRulesHaveTheirOwnWords() {
        expectRefusal(
                "{'Statement':[" + STATEMENT + "," + STATEMENT + "]}",
                "One or more parameter values were invalid: Invalid policy document: The Statement"
                        + " Ids in the policy are not unique");
        expectRefusal(
                CANONICAL + " ".repeat(20_481 - CANONICAL.length()),
                "One or more parameter values were invalid: Maximum policy size of 20480 bytes"
                        + " exceeded");
        assertThat(read(CANONICAL + " ".repeat(20_480 - CANONICAL.length()))).isEqualTo(CANONICAL);
        expectRefusal(
                "{'Statement':{'Effect':'Allow','Principal':'*','Action':'*','Resource':'*'}}",
                "Resource-based policy grants unbounded access in one or more elements. Please"
                        + " revise the policy to ensure least-privilege form of access");
    }

    private static void expectRefusal(String policy, String message) {
        assertThatThrownBy(() -> read(policy))
                .isInstanceOf(ApiException.class)
                .hasMessage(message.replace('\'', '"'));
    }
}
