package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Decision.Effect;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Policy.Kind;
import dev.stator.model.policy.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The uses of policies that DynamoDB's guide describes, and what PolicyOracleTest does not
 * generate. In the texts, ' stands for ".
 */
class PolicyEvaluationTest {
    private static final String ACCOUNT = "123456789012";
    private static final String IAM = "arn:aws:iam::" + ACCOUNT + ":";
    private static final String SESSION = "arn:aws:sts::" + ACCOUNT + ":assumed-role/app/one";
    private static final String TABLE = "arn:aws:dynamodb:eu-west-1:" + ACCOUNT + ":table/";
    private static final String ALL = "{'Effect':'Allow','Action':'*','Resource':'*'}";
    private static final String NONE = "{'Effect':'Allow','Action':'s3:*','Resource':'*'}";

    /** Statements, by what they are for. */
    private static final Map<String, String> USES =
            Map.of(
                    "own items",
                    when(
                            "Allow",
                            "'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'${aws:username}'}"),
                    "some attributes",
                    when(
                            "Allow",
                            "'ForAllValues:StringEquals':{'dynamodb:Attributes':['pk','score']},"
                                    + "'StringEqualsIfExists':{'dynamodb:Select':'SPECIFIC_ATTRIBUTES','dynamodb:ReturnValues':['NONE','UPDATED_NEW']}"),
                    "no salary",
                    when("Allow", "'ForAllValues:StringNotLike':{'dynamodb:Attributes':'salary*'}"),
                    "transactions only",
                    when(
                            "Allow",
                            "'ForAnyValue:StringEquals':{'dynamodb:EnclosingOperation':'TransactWriteItems'}"),
                    "no full scans",
                    ALL + "," + when("Deny", "'Bool':{'dynamodb:FullTableScan':true}"),
                    "own team",
                    when(
                            "Allow",
                            "'StringEquals':{'aws:ResourceTag/team':'${aws:PrincipalTag/team}'}"),
                    "own tables",
                    "{'Effect':'Allow','Action':'dynamodb:*','Resource':'"
                            + TABLE
                            + "${aws:username}_*'}",
                    "indexes only",
                    "{'Effect':'Allow','Action':'dynamodb:Query','Resource':'"
                            + TABLE
                            + "books/index/*'}",
                    "no deletes",
                    "{'Effect':'Allow','NotAction':'dynamodb:Delete*','Resource':'arn:aws:dynamodb'}",
                    "team's tables",
                    ALL
                            + ",{'Effect':'Deny','Action':'*','NotResource':'"
                            + TABLE
                            + "${aws:PrincipalTag/none}*'}");

    private static String when(String effect, String condition) {
        return "{'Effect':'"
                + effect
                + "','Action':'*','Resource':'*','Condition':{"
                + condition
                + "}}";
    }

    private static Policy policy(Kind kind, String statements) {
        return PolicyReader.parse(
                "p",
                kind,
                ("{'Version':'2012-10-17','Statement':[" + statements + "]}").replace('\'', '"'));
    }

    private static Principal ann(String statements) {
        return new Principal(
                ACCOUNT,
                "ann",
                Map.of("Team", "red", "glob", "*"),
                List.of(policy(Kind.IDENTITY, statements)),
                null,
                false);
    }

    private static Principal session(String ofRole, String ofSession) {
        return new Principal(
                ACCOUNT,
                "app",
                Map.of(),
                List.of(policy(Kind.IDENTITY, ofRole)),
                new Principal.Session(
                        "one", policy(Kind.SESSION, ofSession), Map.of("k8s.test/id:sub", "pod")),
                false);
    }

    /**
     * @param keys such as {@code LeadingKeys=a,b ResourceTag/c=d}, without their services
     */
    private static AccessRequest request(
            Principal who, String action, String table, @Nullable String keys) {
        Map<String, List<String>> values = new TreeMap<>();
        for (String key : keys == null ? new String[0] : keys.split(" ", -1)) {
            String[] parts = key.split("=", 2);
            values.put(parts[0], List.of(parts[1].split(",", -1)));
        }
        return new AccessRequest(
                who,
                action,
                TABLE + table,
                (key, tag) -> values.get(key.iamName().replaceFirst("\\w+:", "") + tag));
    }

    private static Decision get(Principal who, @Nullable String keys, @Nullable Policy ofResource) {
        return request(who, "dynamodb:GetItem", "books", keys).decide(ofResource);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    own items         | GetItem       | books         | LeadingKeys=ann                                | true
                    own items         | BatchGetItem  | books         | LeadingKeys=ann,bob                            | false
                    own items         | Scan          | books         |                                                | true
                    some attributes   | Query         | books         | Attributes=pk,score Select=SPECIFIC_ATTRIBUTES | true
                    some attributes   | Query         | books         | Attributes=pk Select=ALL_ATTRIBUTES            | false
                    some attributes   | UpdateItem    | books         | Attributes=pk,score ReturnValues=ALL_NEW       | false
                    some attributes   | UpdateItem    | books         | Attributes=pk,name ReturnValues=NONE           | false
                    no salary         | UpdateItem    | books         | Attributes=pk,name                             | true
                    no salary         | UpdateItem    | books         | Attributes=pk,salary2                          | false
                    transactions only | PutItem       | books         | EnclosingOperation=TransactWriteItems          | true
                    transactions only | PutItem       | books         |                                                | false
                    no full scans     | PartiQLSelect | books         | FullTableScan=false                            | true
                    no full scans     | PartiQLSelect | books         | FullTableScan=true                             | false
                    own team          | GetItem       | books         | ResourceTag/team=red                           | true
                    own team          | GetItem       | books         |                                                | false
                    own tables        | CreateTable   | ann_notes     |                                                | true
                    own tables        | CreateTable   | anna_notes    |                                                | false
                    indexes only      | Query         | books/index/i |                                                | true
                    indexes only      | Query         | books         |                                                | false
                    no deletes        | PutItem       | books         |                                                | true
                    no deletes        | DeleteTable   | books         |                                                | false
                    team's tables     | GetItem       | books         |                                                | false
                    """,
            quoteCharacter = '`')
    void policiesDoWhatTheyAreFor(
            String use, String action, String table, @Nullable String keys, boolean isAllowed) {
        AccessRequest request =
                request(ann(USES.getOrDefault(use, "")), "dynamodb:" + action, table, keys);
        assertThat(request.decide(null).allows()).isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    StringNotEquals | ${aws:PrincipalTag/none} | a                    | true
                    StringEquals    | ${aws:PrincipalTag/none} | ``                   | false
                    StringLike      | ${aws:PrincipalTag/glob} | a                    | false
                    StringEquals    | a${*}${?}${$}            | a*?$                 | true
                    StringEquals    | ${open                   | ${open               | true
                    StringLike      | a?c                      | a😀c                 | true
                    StringLike      | *a*b                     | xaxbxb               | true
                    DateEquals      | 1767225600               | 2026-01-01T00:00:00Z | true
                    DateEquals      | 2026-01                  | 1767225600           | true
                    DateEquals      | 2026-01-01T01:00+01:00   | 1767225600           | true
                    NumericLessThan | 1e999999999              | 1                    | true
                    NumericLessThan | 5                        | a                    | false
                    IpAddress       | 0.0.0.0/0                | 192.0.2.1            | true
                    IpAddress       | 0.0.0.0/0                | ::1                  | false
                    NotIpAddress    | 192.0.2.0/24             | 2001:db8::1          | true
                    IpAddress       | fe80::/10                | fe80:0:0:0:0:0:0:1%2 | true
                    IpAddress       | 192.0.2.9/24             | 192.0.2.1            | true
                    IpAddress       | 192.0.2.1/33             | 192.0.2.1            | false
                    ArnLike         | arn:aws:s3:*:*:b         | arn:aws:s3:r:a:x:b   | false
                    ArnLike         | arn:aws:s3:*:*:*b        | arn:aws:s3:r:a:x:b   | true
                    """,
            quoteCharacter = '`')
    void operatorsCompareAsTheGuideSays(
            String operator, String operand, String value, boolean holds) {
        Principal ann =
                ann(when("Allow", "'" + operator + "':{'aws:RequestTag/x':'" + operand + "'}"));
        assertThat(get(ann, "RequestTag/x=" + value, null).allows()).isEqualTo(holds);
    }

    @Test
    void withoutASetOperatorABatchGetsNoMoreThanItsMembers() {
        String own = "'StringEquals':{'dynamodb:LeadingKeys':'ann'}";
        assertThat(get(ann(when("Allow", own)), "LeadingKeys=ann", null).allows()).isTrue();
        assertThat(get(ann(when("Allow", own)), "LeadingKeys=ann,bob", null).allows()).isFalse();
        assertThat(get(ann(ALL + "," + when("Deny", own)), "LeadingKeys=bob,ann", null).allows())
                .isFalse();
    }

    private static Policy naming(String effect, String member, String... principals) {
        return policy(
                Kind.RESOURCE,
                "{'Effect':'%s','%s':{'AWS':['%s']},'Action':'*','Resource':'*'}"
                        .formatted(effect, member, String.join("','", principals)));
    }

    @Test
    void notPrincipalExemptsOnlyWhomItNamesItself() {
        assertThat(
                        get(
                                        ann(ALL),
                                        null,
                                        naming("Deny", "NotPrincipal", ACCOUNT, IAM + "user/ann"))
                                .allows())
                .isTrue();
        assertThat(get(ann(ALL), null, naming("Deny", "NotPrincipal", ACCOUNT, IAM + "user/bob")))
                .isEqualTo(new Decision(Effect.EXPLICIT_DENY, Kind.RESOURCE, "p, statement 1"));
        assertThat(
                        get(
                                        session(ALL, ALL),
                                        null,
                                        naming("Deny", "NotPrincipal", IAM + "role/app"))
                                .allows())
                .isFalse();
    }

    @Test
    void aSessionPolicyNarrowsAllButAGrantToTheSessionItself() {
        assertThat(get(session(NONE, ALL), null, null))
                .isEqualTo(new Decision(Effect.IMPLICIT_DENY, Kind.IDENTITY, ""));
        assertThat(
                        get(
                                session(ALL, NONE),
                                null,
                                naming("Allow", "Principal", "*", IAM + "role/app")))
                .isEqualTo(new Decision(Effect.IMPLICIT_DENY, Kind.SESSION, ""));
        assertThat(get(session(ALL, NONE), null, naming("Allow", "Principal", SESSION)).allows())
                .isTrue();
    }

    @Test
    void claimsOfAWebTokenAreConditionKeys() {
        String own =
                when(
                        "Allow",
                        "'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'${K8S.test/id:sub}'}");
        assertThat(policy(Kind.IDENTITY, own).warnings()).isEmpty();
        assertThat(get(session(own, ALL), "LeadingKeys=pod", null).allows()).isTrue();
        assertThat(get(session(own, ALL), "LeadingKeys=other", null).allows()).isFalse();
    }

    @Test
    void onlyAnActionWithTheirPrefixAllowsOperatorsCalls() {
        for (String statement :
                List.of(
                        ALL,
                        USES.getOrDefault("no deletes", "").replace("arn:aws:dynamodb", "*"),
                        ALL.replace("'Action':'*'", "'Action':'*:List*'"))) {
            assertThat(request(ann(statement), "stator:ListNodes", "", null).decide(null).allows())
                    .isFalse();
        }
        Principal looking = ann(ALL.replace("'Action':'*'", "'Action':'stator:List*'"));
        assertThat(request(looking, "stator:ListNodes", "", null).decide(null).allows()).isTrue();
        assertThat(request(looking, "stator:DrainNode", "", null).decide(null).allows()).isFalse();
        assertThat(
                        request(Principal.user(ACCOUNT, "bob", false), "stator:ListNodes", "", null)
                                .decide(null)
                                .allows())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    'NotIpAddress':{'aws:SourceIp':'10.0.0.0/8'},'Bool':{'aws:ViaAWSService':'false'}
                    'Bool':{'aws:PrincipalIsAWSService':'false'}
                    'DateLessThan':{'aws:TokenIssueTime':'2030-01-01T00:00:01Z'}
                    'StringEquals':{'dynamodb:LeadingKeys':'${www.amazon.com:user_id}'}
                    'StringEquals':{'graph.facebook.com:id':'bob'}
                    """)
    void aDenyOnTheKeysOfTheGuidesExamplesHolds(String condition) {
        Policy policy = policy(Kind.IDENTITY, ALL + "," + when("Deny", condition));
        Map<String, String> claims =
                Map.of(
                        "aws:TokenIssueTime",
                        "2030-01-01T00:00:00.001Z",
                        "www.amazon.com:sub",
                        "bob",
                        "graph.facebook.com:sub",
                        "bob");
        var who =
                new Principal(
                        ACCOUNT,
                        "app",
                        Map.of(),
                        List.of(policy),
                        new Principal.Session("one", null, claims),
                        false);

        assertThat(policy.warnings()).isEmpty();
        assertThat(get(who, "SourceIp=127.0.0.1 LeadingKeys=bob", null).effect())
                .isEqualTo(Effect.EXPLICIT_DENY);
    }

    @Test
    void aStatementAboutOtherServicesIsNotWarnedOf() {
        String statement = when("Allow", "'StringEquals':{'iam:PassedToService':'a'}");
        String other = statement.replace("'Action':'*'", "'Action':'iam:PassRole'");

        assertThat(policy(Kind.IDENTITY, other).warnings()).isEmpty();
        for (String own :
                List.of(
                        statement,
                        other.replace("'Action'", "'NotAction'"),
                        other.replace("'iam:PassRole'", "['iam:PassRole','DynamoDB:Scan']"))) {
            assertThat(policy(Kind.IDENTITY, other + "," + own + "," + other).warnings())
                    .hasSize(1);
        }
    }

    @Test
    void whatCanNeverMatchIsWarnedOf() {
        assertThat(
                        policy(
                                        Kind.IDENTITY,
                                        when(
                                                "Deny",
                                                "'StringEquals':{'aws:SourceVpc':'${aws:PrincipalOrgID}'},'IpAddress':{'aws:SourceIp':'10.0.0.256'}"))
                                .warnings())
                .containsExactly(
                        "Stator never sets the condition key aws:PrincipalOrgID, so it is absent",
                        "Stator never sets the condition key aws:SourceVpc, so it is absent");
        String unversioned = "{'Statement':" + USES.get("own items") + "}";
        assertThat(
                        PolicyReader.review(
                                        "p",
                                        Kind.IDENTITY,
                                        unversioned.replace('\'', '"'),
                                        List.of())
                                .review()
                                .mistakes())
                .singleElement()
                .matches(it -> it.description().contains("is plain text without"));
    }

    @ParameterizedTest
    @CsvSource({
        "ArnEquals, arn:aws:iam::ACCOUNT, true, true",
        "ArnEquals, arn:aws:iam::999999999999, false, false",
        "ArnNotEquals, arn:aws:iam::ACCOUNT, false, true",
        "ArnNotLike, *, false, true",
        "ArnLike, *, false, true"
    })
    void aShortArnIsComparedAsFarAsItGoesButEndsNoDeny(
            String operator, String value, boolean allows, boolean denies) {
        String condition =
                "'%s':{'aws:PrincipalArn':'%s'}"
                        .formatted(operator, value.replace("ACCOUNT", ACCOUNT));
        assertThat(get(ann(when("Allow", condition)), null, null).allows()).isEqualTo(allows);
        assertThat(get(ann(ALL + "," + when("Deny", condition)), null, null).allows())
                .isNotEqualTo(denies);
    }

    @Test
    void aBucketIsOfTheCallersAccount() {
        String statement =
                "{'Effect':'Allow','Action':'s3:PutObject','Resource':'*','Condition':{'StringEquals':{'s3:ResourceAccount':'"
                        + ACCOUNT
                        + "'}}}";
        assertThat(request(ann(statement), "s3:PutObject", "any", null).decide(null).allows())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'Action':'*','Resource':'*','Condition':{'StringEqual':{}}       | Unknown condition operator StringEqual
                    'Action':'*','Resource':'*','Condition':{'NullIfExists':{}}      | Unknown condition operator NullIfExists
                    'Action':'*','Resource':'*','Condition':{'ForAll:Bool':{}}       | Unknown condition operator ForAll:Bool
                    'Action':'*','Resource':'*','Condition':{'Bool':'true'}          | Bool must be an object
                    'Action':'*','Resource':'*','Condition':{'Bool':{'a':[['b']]}}   | the values of a must be
                    'Action':'*','Resource':'*','Condition':{'Bool':{'a':null}}      | the values of a must be
                    'Action':'*','Resource':'*','Condition':{'Bool':{},'Bool':{}}    | The field Bool appears twice
                    'Action':'*','Resource':'*','Conditions':{}                      | Unknown field Conditions
                    'Action':'*','Resource':'*','Principal':'*'                      | Only a resource-based policy
                    'Action':'*','NotAction':'*','Resource':'*'                      | both Action and NotAction
                    'NotAction':[],'Resource':'*'                                    | NotAction is empty
                    'Action':'GetItem','Resource':'*'                                | lacks the prefix
                    'Action':'*','Resource':'books'                                  | neither an ARN nor *
                    'Action':'*'                                                     | Missing required field Resource
                    """)
    void whatHasNoMeaningIsRefused(String members, String why) {
        assertThatThrownBy(() -> policy(Kind.IDENTITY, "{'Effect':'Allow'," + members + "}"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    @Test
    void anAllowThatEarlierReleasesAcceptedIsLeftOutButADenyIsRefused() {
        Policy policy = naming("Allow", "Principal", IAM + "user/ann", IAM + "user/*");
        assertThat(policy.warnings())
                .containsExactly("Statement 1 allows nothing: invalid principal " + IAM + "user/*");
        assertThat(get(ann(NONE), null, policy).allows()).isFalse();
        assertThatThrownBy(() -> naming("Deny", "Principal", IAM + "user/*"))
                .hasMessageContaining("invalid principal");
    }

    @Test
    void sizeAndNestingAreLimited() {
        String large = ALL.replace("'Action':'*'", "'Action':'a:" + "a".repeat(2_048) + "'");
        assertThatThrownBy(() -> policy(Kind.SESSION, large))
                .hasMessageContaining("2048 characters");
        assertThatThrownBy(() -> policy(Kind.IDENTITY, (large + ",").repeat(128) + ALL))
                .hasMessageContaining("262144 characters");
        assertThatThrownBy(() -> policy(Kind.IDENTITY, " ".repeat(1 << 20)))
                .hasMessageContaining("1048576 characters");
        assertThatThrownBy(() -> policy(Kind.IDENTITY, "[".repeat(50_000) + "]".repeat(50_000)))
                .hasMessageContaining("invalid Json");
        assertThatThrownBy(() -> policy(Kind.IDENTITY, ALL + ",\n\n}"))
                .hasMessageEndingWith("invalid Json in line 3");
        List<Object> endless = new ArrayList<>();
        endless.add(endless);
        assertThatThrownBy(() -> Policy.of("p", Kind.IDENTITY, Map.of("Statement", endless)))
                .hasMessage("A statement must be an object");
    }

    /** Trying every split among the asterisks would never end. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void manyWildcardsDoNotMultiplyTheCost() {
        Principal ann =
                ann(
                        when(
                                "Allow",
                                "'StringLike':{'aws:RequestTag/x':'" + "*a".repeat(1_000) + "b'}"));
        assertThat(get(ann, "RequestTag/x=" + "a".repeat(2_048), null).allows()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    arn:aws:s3:::b/hr/*                 | b/      | false
                    arn:aws:s3:::b/hr/*                 | b/h     | false
                    arn:aws:s3:::b/hr/*                 | b/hr/x  | false
                    arn:aws:s3:::b/hr/pay.csv           | b/hr/   | false
                    arn:*:s3:::*/*.key                  | b/sales | false
                    arn:aws:s3:::b/h?/*                 | b/h     | false
                    arn:aws:s3:::b/${aws:username}/*    | b/a     | false
                    arn:aws:s3:::b/hr/*                 | b/hx    | true
                    arn:aws:s3:::b/hr/*                 | c/      | true
                    arn:aws:s3:::b/hr                   | b/hr/   | true
                    arn:*:dynamodb:*:*:table/*          | b/      | true
                    """)
    void aPrefixIsNoWayToObjectsThatAPolicyExcludes(
            String excluded, String prefix, boolean allows) {
        for (String statements :
                List.of(
                        ALL + ",{'Effect':'Deny','Action':'*','Resource':'" + excluded + "'}",
                        "{'Effect':'Allow','Action':'*','NotResource':'" + excluded + "'}")) {
            var request =
                    new AccessRequest(
                            ann(statements),
                            "s3:GetObject",
                            "arn:aws:s3:::" + prefix + "*",
                            (_, _) -> null);
            assertThat(request.decide(null).allows()).isEqualTo(allows);
        }
    }
}
