package dev.stator.tools.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SupportBundleTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "at https://user:p@ss@hooks.test:8443/T0/secret?token=x#y now | at https://hooks.test:8443 now",
                "{\"Error\":\"HTTP://[::1]:9/secret\",\"Of\":\"a@b\"} | {\"Error\":\"HTTP://[::1]:9\",\"Of\":\"a@b\"}",
                "the key 00000000000000036d61726b is damaged | the key (left out) is damaged",
                "s3://bucket/prefix 0.0012345678901234567 | s3://bucket/prefix 0.0012345678901234567"
            })
    void messagesLoseSecretsInUrlsAndStoredKeys(String message, String kept) {
        assertThat(SupportBundle.redact(message)).isEqualTo(kept);
    }
}
