package dev.stator.server.roles.triggers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.consumers.triggers.FunctionPort.Invocation;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FunctionAnswerTest {
    private final HttpHeaders headers = new DefaultHttpHeaders();

    private String outcome(int status, boolean isInvokeRoute, boolean reportsItems, String body)
            throws IOException {
        Invocation outcome =
                new FunctionAnswer(isInvokeRoute, reportsItems, 2)
                        .read(
                                status,
                                headers,
                                new ByteArrayInputStream(body.replace('\'', '"').getBytes(UTF_8)));
        return outcome instanceof Invocation.ItemsFailed(var identifiers)
                ? String.join("+", identifiers)
                : outcome.getClass().getSimpleName();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    `` | Succeeded | Succeeded
                    null | Succeeded | Succeeded
                    {} | Succeeded | Succeeded
                    [] | Succeeded | Succeeded
                    {'batchItemFailures':[]} | Succeeded | Succeeded
                    {'batchItemFailures':null} | Succeeded | Succeeded
                    {'errorMessage':'a','body':{'errorType':'b'}} | Succeeded | Succeeded
                    {'errorMessage':null,'errorType':null} | Succeeded | Succeeded
                    {'note':'Task timed out after 3.00 seconds'} | Succeeded | Succeeded
                    {'errorMessage':'é','trace':[{}],'errorType':'b'} | Failed | Failed
                    {'errorType':'b','errorMessage':'cut off | Failed | Failed
                    {'errorType':'b','errorMes | Failed | Failed
                    {'errorType':'b','errorMessage':null} | Failed | Failed
                    {'a':NaN,'errorMessage':'a','errorType':'b'} | Failed | Failed
                    {'errorMessage':'x Task timed out after 3.00 seconds'} | Failed | Failed
                    {'BatchItemFailures':[{'ItemIdentifier':'1'}]} | Succeeded | Failed
                    Task timed out after 3.00 seconds | Failed | Failed
                    \uFEFF{'errorType':'b','errorMessage':'a'} | Failed | Failed
                    ok | Succeeded | Failed
                    'done' | Succeeded | Failed
                    {} {} | Succeeded | Failed
                    [{'itemIdentifier':'1'}] | Succeeded | Failed
                    {'batchItemFailures':[{'itemIdentifier':'1'},{'a':{},'itemIdentifier':2}],'b':1} | Succeeded | 1+2
                    {'batchItemFailures':[{'itemIdentifier':'1'} | Succeeded | Failed
                    {'batchItemFailures':[{'itemIdentifier':''}]} | Succeeded | Failed
                    {'batchItemFailures':[{'itemIdentifier':null}]} | Succeeded | Failed
                    {'batchItemFailures':[{'id':'1'}]} | Succeeded | Failed
                    {'batchItemFailures':['1']} | Succeeded | Failed
                    {'batchItemFailures':'1'} | Succeeded | Failed
                    {'batchItemFailures':[{'itemIdentifier':1},{'itemIdentifier':2},{'itemIdentifier':3}]} | Succeeded | Failed
                    """)
    void theBodyOfStatus200Decides(String body, String plain, String withItemFailures)
            throws IOException {
        assertThat(outcome(200, true, false, body)).isEqualTo(plain);
        assertThat(outcome(200, true, true, body)).isEqualTo(withItemFailures);
    }

    @ParameterizedTest
    @CsvSource({
        "202,Succeeded,Succeeded",
        "204,Succeeded,Succeeded",
        "307,Failed,Failed",
        "400,Failed,Failed",
        "401,NotStarted,Failed",
        "403,NotStarted,Failed",
        "404,NotStarted,Failed",
        "429,NotStarted,NotStarted",
        "500,NotStarted,Failed",
        "502,NotStarted,NotStarted",
        "503,NotStarted,NotStarted",
        "504,NotStarted,Unanswered"
    })
    void theStatusDecides(int status, String ofInvokeRoute, String ofOtherUrl) throws IOException {
        assertThat(outcome(status, true, true, "")).isEqualTo(ofInvokeRoute);
        assertThat(outcome(status, false, true, "")).isEqualTo(ofOtherUrl);
    }

    @ParameterizedTest
    @CsvSource({"x-amz-function-error,Unhandled", "Content-Encoding,gzip"})
    void aHeaderFailsTheCall(String name, String value) throws IOException {
        headers.set(name, value);

        assertThat(outcome(200, true, false, "{}")).isEqualTo("Failed");
    }

    @Test
    void longOrDeepValuesHideNoMember() throws IOException {
        String text = "'" + "x".repeat(1 << 20) + "'";
        String deep = "[".repeat(80) + "]".repeat(80);

        assertThat(
                        outcome(
                                200,
                                true,
                                false,
                                "{'errorMessage':" + text + ",'a':" + deep + ",'errorType':'b'}"))
                .isEqualTo("Failed");
        assertThat(
                        outcome(
                                200,
                                true,
                                true,
                                "{'a':["
                                        + text
                                        + "],'batchItemFailures':[{'itemIdentifier':'1'}]}"))
                .isEqualTo("1");
    }
}
