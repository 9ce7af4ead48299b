package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.PolicyMistake;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements that are valid, and cannot mean what they say. */
class PolicyReviewTest {
    private static final String ANN = "arn:aws:iam::123456789012:user/ann";

    /** TABLE, ANN and BOB stand for ARNs, of which only Ann's is known. */
    private static List<PolicyMistake> mistakes(String effect, String members) {
        String all =
                members
                        + (members.contains("Action'") ? "" : ",'Action':'dynamodb:*'")
                        + (members.contains("Resource':") ? "" : ",'Resource':'*'")
                        + (members.contains("Principal'") ? "" : ",'Principal':'*'");
        String json =
                "{'Version':'2012-10-17','Statement':[\n{'Effect':'%s',\n%s}]}"
                        .formatted(effect, all)
                        .replace("TABLE", "arn:aws:dynamodb:us-east-1:123456789012:table")
                        .replace("ANN", ANN)
                        .replace("BOB", ANN.replace("ann", "bob"));
        return PolicyReader.review(
                        "p.json",
                        Policy.Kind.RESOURCE,
                        json.replace('\'', '"'),
                        List.of("us-east-1"))
                .mistakes((name, ignoresCase) ->
                        Set.of(ANN, "ann")
                                .contains(ignoresCase ? name.toLowerCase(Locale.ROOT) : name));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    'Action':'dynamodb:DeleteItme' | true | did you mean dynamodb:DeleteItem?
                    'Action':'dynamodb:ExecuteStatement' | true | dynamodb:PartiQL*
                    'Action':'dynamodb:Delet*Tabel' | true | matches no action
                    'Action':'dynamodb:DeleteItem ' | true | is no action
                    'Action':'dynamdb:DeleteItem' | true | did you mean dynamodb?
                    'Action':'dynamodbstreams:GetRecords' | true | did you mean dynamodb?
                    'Action':'stator:DrainNodes' | true | did you mean stator:DrainNode?
                    'Action':'sts:AsumeRole' | true | did you mean sts:AssumeRole?
                    'NotAction':'lambda:Invoke' | false | is no action
                    'Resource':'TABLEs/orders' | true | it must end in table/NAME
                    'Resource':'TABLE/orders ' | true | it must end in table/NAME
                    'Resource':'TABLE/*/indexes/*' | true | it must end in table/NAME
                    'Resource':'arn:aws:dynamodb:us-east1:*:table/*' | true | did you mean us-east-1?
                    'Resource':'arn:aws:dynamodb:::table/orders' | true | twelve digits
                    'Resource':'arn:aws:dynamodb::*:table/orders' | true | lacks a region
                    'Resource':'arn:aws:dynamdb:*:*:table/orders' | true | the service dynamodb
                    'NotResource':'TABLE/${aws:usrname}' | false | did you mean aws:username?
                    'Condition':{'ForAnyValue:StringEquals':{'dynamodb:LeadingKey':'a'}} | true | never holds
                    'Condition':{'ForAllValues:StringEquals':{'dynamodb:LeadingKey':'a'}} | false | always holds
                    'Condition':{'StringEquals':{'dynamdb:Select':'COUNT'}} | true | did you mean dynamodb:Select?
                    'Condition':{'StringEquals':{'aws:PrincipalTag:team':'a'}} | true | is no condition key
                    'Condition':{'StringEquals':{'LeadingKeys':'a'}} | true | is no condition key
                    'Condition':{'Null':{'aws:ResourceTags/a':'true'}} | false | did you mean aws:ResourceTag/?
                    'Condition':{'StringEquals':{'dynamodb:ReturnValues':'ALLNEW'}} | true | did you mean ALL_NEW?
                    'Condition':{'StringEquals':{'aws:RequestedRegion':'useast-1'}} | true | is no region
                    'Condition':{'DateGreaterThan':{'aws:CurrentTime':'2020-06-30 23:59:59Z'}} | true | no value for DateGreaterThan
                    'Condition':{'NotIpAddress':{'aws:SourceIp':'10.0.0/8'}} | false | no value for NotIpAddress
                    'Condition':{'Bool':{'aws:SecureTransport':'no'}} | true | no value for Bool
                    'Action':'streams:GetRecords' | true | did you mean dynamodb?
                    'Resource':'arn:aws:dynamodb:us-east-11:*:table/*' | true | did you mean us-east-1?
                    'Resource':'arn:aws:lambda:us-esat-*:*:function:f' | true | did you mean us-east-1?
                    'Resource':'arn:aws:dynamodb:*:table/orders' | true | lacks a region or an account
                    'Resource':'arn:aws-cn:dynamodb:us-east-1:*:table/*' | true | its partition is not aws
                    'Condition':{'StringEquals':{'aws:SecureTransport':'False'}} | true | did you mean false?
                    'Condition':{'StringLike':{'dynamodb:Select':'ALL_ATRIB*'}} | true | is no value of
                    'Condition':{'StringEquals':{'aws:username':'an*'}} | true | only StringLike
                    'Condition':{'StringEquals':{'aws:PrincipalAccount':'12345678901'}} | true | twelve digits
                    'Condition':{'ArnLike':{'aws:PrincipalArn':'arn:aws:sts::*:assumed-role/app/*'}} | true | also for a session
                    'Condition':{'ArnEquals':{'aws:PrincipalArn':'ann'}} | true | user/NAME
                    'Condition':{'DateGreaterThan':{'aws:CurrentTime':1593561599000}} | true | counts seconds
                    'Condition':{'NumericLessThan':{'aws:CurrentTime':1593561599}} | true | operator for dates
                    """)
    void aSlipIsFoundWithItsLineAndItsEffect(String members, boolean widensDeny, String said) {
        assertThat(mistakes("Deny", members))
                .singleElement()
                .satisfies(it -> {
                    assertThat(it.line()).startsWith("p.json:3, statement 1: ").contains(said);
                    assertThat(it.widens()).isEqualTo(widensDeny);
                });
        assertThat(mistakes("Allow", members))
                .singleElement()
                .matches(it -> it.widens() != widensDeny);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    'Principal':{'AWS':['ANN','BOB']} | true
                    'NotPrincipal':{'AWS':'BOB'} | false
                    'Condition':{'ArnEquals':{'aws:PrincipalArn':'BOB'}} | true
                    'Condition':{'ArnLike':{'aws:PrincipalArn':'arn:aws:iam::*:user/bob'}} | true
                    'Condition':{'StringEqualsIgnoreCase':{'aws:username':['ANn','bob']}} | true
                    'Condition':{'StringNotEquals':{'aws:username':'bob'}} | false
                    """)
    void aDenyMustNameKnownUsers(String members, boolean widens) {
        assertThat(mistakes("Deny", members))
                .singleElement()
                .matches(it -> it.widens() == widens && it.description().contains("bob"));
        // An Allow for all but Bob is meant to deny him.
        assertThat(mistakes("Allow", members))
                .hasSize(widens ? 0 : 1)
                .allMatch(PolicyMistake::widens);
    }

    @Test
    void aBatchOfSqsIsNoActionButAwsAllowsIt() {
        assertThat(mistakes("Allow", "'Action':'sqs:DeleteMessageBatch'")).isEmpty();
        assertThat(mistakes("Deny", "'Action':'sqs:DeleteMessageBatch'")).hasSize(1);
    }

    @Test
    @Timeout(10)
    void anOpenVariableCostsLittle() {
        assertThat(mistakes("Deny", "'Resource':'arn:aws:s3:::${" + " ".repeat(15_000) + "x'"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Action':['*','DYNAMODB:get*','s3:Abort*','sns:Publish','ses:*','dax:GetItem','*:Get*','stator:List*','dynamodb:DisassociateTableReplica']",
                "'Action':'ec2:*','Condition':{'Bool':{'aws:Anything':'perhaps'}}",
                "'Resource':['TABLE/a.b-c_d','TABLE/*/index/*','TABLE/t/*','TABLE/t/stream/2026-01-01T00:00:00.000','TABLE/${aws:username}-*']",
                "'Resource':['arn:aws:dynamodb:*','arn:*:dynamodb:us-east-2:*:*','arn:aws:dynamodb::123456789012:global-table/t','arn:aws:s3:::b/a b']",
                "'Condition':{'StringEquals':{'aws:SourceVpce':'v','kms:ViaService':'k','oidc.example.com/id/1:sub':'s','AWS:principaltag/a':'${*}'}}",
                "'NotPrincipal':{'AWS':['ANN','BOB']}",
                "'Action':['sts:AssumeRole','iam:*'],'Resource':'arn:aws:iam::123456789012:policy/p'",
                "'Condition':{'ArnLike':{'aws:PrincipalArn':['arn:aws:iam::*:role/a-*','arn:aws:sts::*:assumed-role/a-*/*']}}",
                "'Condition':{'ArnLike':{'aws:PrincipalArn':['*','arn:aws:iam::*:role/a-*','arn:aws:iam::123456789012','arn:aws:iam::123456789012:root']}}",
                "'Condition':{'StringLike':{'aws:RequestedRegion':['us-*','us-east-*','us-west*'],'dynamodb:Select':'ALL_*'},'Null':{'aws:username':true}}",
                "'Principal':{'AWS':['ANN','123456789012']}"
            })
    void whatMayBeMeantIsNoMistake(String members) {
        assertThat(mistakes("Deny", members)).isEmpty();
    }

    @Test
    void allThatStatorJudgesIsKnown() {
        for (Operation operation : Operation.values()) {
            if (!operation.action().isOfMembers()) {
                assertThat(mistakes("Deny", "'Action':'" + operation.action().name() + "'"))
                        .isEmpty();
            }
        }
        for (ConditionKey key : ConditionKey.values()) {
            String name = key.iamName().replace("/", "/tag");
            assertThat(mistakes("Deny", "'Condition':{'Null':{'" + name + "':true}}")).isEmpty();
        }
    }

    @Test
    void aLineIsPrintable() {
        assertThat(
                        mistakes("Deny", "'Sid':'a\\nb','Action':'dynamodb:\\u001b[2J'")
                                .getFirst()
                                .line())
                .matches("[ -~]+");
    }
}
