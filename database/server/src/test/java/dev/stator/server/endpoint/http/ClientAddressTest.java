package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.policy.ConditionKey;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.CallerKeys;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.config.TrustedProxies;
import dev.stator.server.network.inbound.Headers;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the texts, a semicolon separates the lines of a header. */
class ClientAddressTest {
    private static TrustedProxies proxies(String text) {
        return Settings.NONE.with(Setting.TRUSTED_PROXIES, text).get(Setting.TRUSTED_PROXIES);
    }

    private static Caller.Connection source(String peer, String hops, String schemes) {
        HttpHeaders headers = new DefaultHttpHeaders();
        for (String line : hops.isEmpty() ? new String[0] : hops.split(";", -1)) {
            headers.add("X-Forwarded-For", line);
        }
        for (String line : schemes.isEmpty() ? new String[0] : schemes.split(";", -1)) {
            headers.add("X-Forwarded-Proto", line);
        }
        return new ClientAddress(
                        new InetSocketAddress(InetAddress.ofLiteral(peer), 1),
                        true,
                        proxies("10.0.1.0/24, 192.168.0.9, fd00:1::/32, ::1"))
                .of(Headers.of(headers));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    10.0.1.7    | 203.0.113.5                           | 203.0.113.5
                    10.0.1.7    | 8.8.8.8, 203.0.113.5                  | 203.0.113.5
                    10.0.1.7    | any text,203.0.113.5,192.168.0.9      | 203.0.113.5
                    10.0.1.7    | 8.8.8.8;203.0.113.5, 10.0.1.8;fd00:1::2 | 203.0.113.5
                    10.0.1.7    | 10.0.1.9, 10.0.1.8                    | 10.0.1.9
                    10.0.1.7    | 203.0.113.5:4711                      | 203.0.113.5
                    10.0.1.7    | ::ffff:203.0.113.5, ::ffff:10.0.1.8   | 203.0.113.5
                    fd00:1::7   | [2001:DB8:0::1]:443                   | 2001:db8::1
                    ::1         | 2001:db8::1                           | 2001:db8::1
                    10.0.2.7    | 203.0.113.5                           | 10.0.2.7
                    192.168.0.8 | 203.0.113.5                           | 192.168.0.8
                    fd00:2::7   | 203.0.113.5                           | fd00:2::7
                    ::a00:107   | 203.0.113.5                           | ::a00:107
                    0.0.0.1     | 203.0.113.5                           | 0.0.0.1
                    """)
    void theClientIsTheLastHopThatIsNotTrusted(String peer, String hops, String client) {
        assertThat(source(peer, hops, "https")).isEqualTo(new Caller.Connection(client, true));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "unknown",
                "localhost",
                "8.8.8.8,",
                "8.8.8.8, 300.1.1.1",
                "8.8.8.8, 8.8.8.0/24, 10.0.1.8",
                "8.8.8.8, [",
                "8.8.8.8, []",
                "8.8.8.8, :::",
                "8.8.8.8, [::2%eth0"
            })
    void aProxyThatNamesNoClientSatisfiesNoConditionOnTheAddress(String hops) {
        Caller.Connection source = source("10.0.1.7", hops, "https");
        CallerKeys keys = new CallerKeys(new Caller("123456789012", "key", "r", null, source), 0);

        assertThat(source.sourceIp()).isEqualTo("10.0.1.7");
        assertThat(keys.valuesOf(ConditionKey.SECURE_TRANSPORT, "")).containsExactly("true");
        assertThatThrownBy(() -> keys.valuesOf(ConditionKey.SOURCE_IP, ""))
                .hasMessageContaining("X-Forwarded-For");
    }

    @Test
    void onlyHttpsOnEveryNamedHopIsSecure() {
        assertThat(source("10.0.1.7", "8.8.8.8", "HTTPS, https").isSecure()).isTrue();
        assertThat(source("10.0.2.7", "8.8.8.8", "http").isSecure()).isTrue();
        for (String schemes : new String[] {"", "http", "https, http", "http;https", "on"}) {
            assertThat(source("10.0.1.7", "8.8.8.8", schemes).isSecure()).as(schemes).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"localhost", "10.0.0", "10.0.0.0/33", "10.0.0.0/", "0.0.0.0/0", "::/0", "*"})
    void aWrongRangeIsRefused(String text) {
        assertThatThrownBy(() -> proxies(text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(text);
    }
}
