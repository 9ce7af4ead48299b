package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.mappings.MappingRequest;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Settings;
import dev.stator.server.config.TrustedProxies;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.sts.Sessions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lambda's routes over HTTP, up to the handler. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LambdaProtocolTest {
    private static final String MAPPINGS = "/2015-03-31/event-source-mappings";
    private static final String SIGNED =
            "X-Amz-Date: 20300101T000000Z\r\nAuthorization: AWS4-HMAC-SHA256"
                    + " Credential=any/20300101/us-west-2/lambda/aws4_request,"
                    + " SignedHeaders=host, Signature=0\r\n";
    private static final String LOCAL = "Host: localhost\r\n" + SIGNED;

    private final List<ApiRequest> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    LambdaProtocolTest() throws IOException {
        EmbeddedConfig read =
                ConfigFile.parse("allowedOrigins: [http://app.test]", Path.of("stator.yaml"))
                        .embedded(Settings.NONE);
        BrowserAccess browsers =
                new BrowserAccess(read.access().origins(), read.access().hostsAt(read.http()));
        server =
                HttpServer.start(
                        new HttpServerConfig(
                                "127.0.0.1",
                                0,
                                1,
                                "r",
                                Servers.LIMITS,
                                Servers.TIMEOUTS,
                                Optional.empty(),
                                browsers,
                                TrustedProxies.NONE,
                                List.of(),
                                () -> Sessions.NONE,
                                AuditLog.OFF),
                        SigV4Verifier.permissive(InstantSource.system()),
                        call -> {
                            requests.add(call.request());
                            call.answer(new MappingRequest.Tagged());
                        });
    }

    @BeforeEach
    void forget() {
        requests.clear();
    }

    @AfterAll
    void stop() {
        server.close();
    }

    private RawClient.Response send(String line, String headers, String body) throws IOException {
        try (RawClient client = new RawClient(server)) {
            return client.exchange(
                    "%s HTTP/1.1\r\n%sContent-Length: %d\r\n\r\n%s"
                            .formatted(
                                    line.replace("@", MAPPINGS),
                                    headers,
                                    body.length(),
                                    body.replace('\'', '"')));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    POST @ | {'EventSourceArn':'s','FunctionName':'f'} | 202 | eventSourceArn=s
                    GET @/ | `` | 200 | itemsMax=100
                    GET @?FunctionName=f%3Alive&MaxItems=7&X-Amz-Expires=1 | `` | 200 | [f:live], marker=Optional.empty, itemsMax=7
                    GET @/u | `` | 200 | Get[uuid=u]
                    PUT @/u | {'UUID':'v','BatchSize':null} | 202 | Update[uuid=u
                    PUT @/u | {'KMSKeyArn':'','ScalingConfig':{},'TumblingWindowInSeconds':0,'MetricsConfig':{'Metrics':[]}} | 202 | Update[
                    PUT @/u | {'FilterCriteria':{},'DestinationConfig':{'OnFailure':{}}} | 202 | filterPatterns=Optional[[]], failureDestination=Optional[],
                    PUT @/u | {'MetricsConfig':{'Metrics':['EventCount']}} | 202 | asksForMetrics=Optional[true]
                    DELETE @/u | `` | 202 | Delete[uuid=u]
                    GET /2017-03-31/tags/arn%3Aa:b | `` | 200 | ListTags[arn=arn:a:b]
                    POST /2017-03-31/tags/a | {'Tags':{'k':'v'}} | 204 | Tag[key=k, value=v]
                    DELETE /2017-03-31/tags/a?tagKeys=k%2B1&tagKeys=l%202 | `` | 204 | keys=[k+1, l 2]
                    """)
    void aRouteGivesItsRequestAndItsStatus(String line, String body, int status, String read)
            throws IOException {
        assertThat(send(line, LOCAL, body).status()).isEqualTo(status);
        assertThat(requests.toString()).contains(read);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    POST @ | {'EventSourceArn':'s'} | FunctionName must be given
                    POST @ | {'FunctionName':'f'} | EventSourceArn must be given
                    POST @ | {'StartingPosition':'AT_TIMESTAMP','StartingPositionTimestamp':1} | AT_TIMESTAMP is not supported
                    POST @ | {'FunctionName':'f','Topics':['t']} | Topics is not supported
                    POST @ | {'FunctionName':'f','EventSourceArn':'s','StartingPosition':'x'} | TRIM_HORIZON or LATEST
                    PUT @/u | {'StartingPosition':'LATEST'} | StartingPosition is not supported
                    PUT @/u | {'TumblingWindowInSeconds':1} | TumblingWindowInSeconds is not supported
                    PUT @/u | {'KMSKeyArn':'k'} | KMSKeyArn is not supported
                    PUT @/u | {'ScalingConfig':{'MaximumConcurrency':2}} | ScalingConfig is not supported
                    PUT @/u | {'DestinationConfig':{'OnSuccess':{'Destination':'d'}}} | OnSuccess is not supported
                    PUT @/u | {'BatchSize':10001} | BatchSize must be an integer from 1 to 10000
                    PUT @/u | {'BatchSize':'1'} | BatchSize must be
                    PUT @/u | {'ParallelizationFactor':0} | from 1 to 10
                    PUT @/u | {'MaximumRetryAttempts':1e99} | from -1 to 10000
                    PUT @/u | {'MetricsConfig':{'Metrics':['KafkaMetrics']}} | empty or EventCount
                    PUT @/u | {'Enabled':'no'} | Enabled must be true or false
                    PUT @/u | {'FunctionName':7} | FunctionName must be a string
                    PUT @/u | {'FunctionResponseTypes':['x']} | empty or ReportBatchItemFailures
                    PUT @/u | {'FilterCriteria':[]} | FilterCriteria must be an object
                    PUT @/u | {'FilterCriteria':{'Filters':[{}]}} | Pattern must be given
                    PUT @/u | {'FilterCriteria':{'Filters':[1,2,3,4,5,6]}} | Filters must be a list of at most 5
                    GET @?MaxItems=x | `` | MaxItems must be
                    GET @?Marker=a&Marker=b | `` | Marker more than once
                    GET @?Other=1 | `` | Other is not supported
                    GET @/%zz | `` | percent sign
                    POST /2017-03-31/tags/a | `` | Tags must be given
                    """)
    void aWrongMemberIsRefusedByName(String line, String body, String message) throws IOException {
        RawClient.Response response = send(line, LOCAL, body);

        assertError(response, 400, "InvalidParameterValueException");
        assertThat(response.text()).contains(message);
    }

    private void assertError(RawClient.Response response, int status, String type) {
        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.text()).contains(type);
        assertThat(response.headers().values()).contains(type);
        assertThat(requests).isEmpty();
    }

    @Test
    void otherErrorsHaveLambdasStatuses() throws IOException {
        assertError(send("PUT @/u", LOCAL, "{"), 400, "InvalidRequestContentException");
        assertError(
                send("GET /2015-03-31/functions/f", LOCAL, ""), 404, "UnknownOperationException");
        assertError(send("PATCH @/u", LOCAL, ""), 404, "UnknownOperationException");
        assertError(
                send("GET @", "Host: localhost\r\n", ""),
                403,
                "MissingAuthenticationTokenException");
    }

    @Test
    void noTargetNamesAnOperationOfLambda() throws IOException {
        String headers =
                LOCAL
                        + "Content-Type: application/json\r\nX-Amz-Target: ListEventSourceMappings\r\n";

        assertThat(send("POST /", headers, "{}").text()).contains("UnknownOperationException");
    }

    @Test
    void pagesNeedAnAllowedOriginAndHost() throws IOException {
        String rebound = "Host: other.test\r\n" + SIGNED;
        String other = "Origin: http://other.test\r\n";
        assertError(send("DELETE @/u", LOCAL + other, ""), 403, "AccessDeniedException");
        assertError(send("DELETE @/u", rebound + other, ""), 403, "AccessDeniedException");
        assertError(send("GET @", rebound, ""), 403, "AccessDeniedException");

        String listed = LOCAL + "Origin: http://app.test\r\n";
        assertThat(send("OPTIONS @/u", listed, "").status()).isEqualTo(200);
        assertThat(send("DELETE @/u", listed, "").header("access-control-allow-origin"))
                .isEqualTo("http://app.test");
        assertThat(send("DELETE @/u", LOCAL + "Origin: http://localhost\r\n", "").status())
                .isEqualTo(202);
        assertThat(send("DELETE @/u", rebound, "").status()).isEqualTo(202);
    }
}
