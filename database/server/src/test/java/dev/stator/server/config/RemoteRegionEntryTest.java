package dev.stator.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.table.SystemAccount;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteRegionEntryTest {
    private static final String SECRET = "0123456789abcdef0123456789abcdef";
    private static final String FILE =
            """
            region: us-east-1
            peers:
              - {region: eu-west-1, endpoints: ['http://a:1', 'https://b/'], secret: %s, secondSecret: %<s-next, accounts: [111122223333]}
              - {region: ap-south-1, endpoints: 'https://c', secret: %<s-other, secondSecret: %<s-last, accounts: [444455556666]}
            """
                    .formatted(SECRET);

    private static Settings read(String text) {
        return ConfigFile.parse(text, Path.of("stator.yaml")).embedded(Settings.NONE).settings();
    }

    @Test
    void aRemoteRegionHasItsAccountsAndABugReportLacksItsSecret() {
        Settings settings = read(FILE);

        assertThat(settings.get(Setting.PEERS))
                .map(peer -> peer.allows("111122223333"))
                .containsExactly(true, false);
        assertThat(settings.get(Setting.PEERS).getFirst().acceptedSecrets())
                .containsExactly(SECRET, SECRET + "-next");
        assertThat(settings.withoutSecrets())
                .contains("eu-west-1: [http://a:1, https://b/]")
                .doesNotContain(SECRET);
    }

    @Test
    void theRegionsOfOneProcessDoNotShareTheSystemAccount() {
        RemoteRegionEntry peer =
                new RemoteRegionEntry(
                        "eu-west-1",
                        List.of(),
                        SECRET,
                        Optional.empty(),
                        List.of(),
                        Optional.empty());

        assertThat(List.of("111122223333", SystemAccount.ID))
                .map(peer::allows)
                .containsExactly(true, false);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    region: us-east-1 | port: 1            | peers: needs the key region
                    region: us-east-1 | regions: us-east-1 | peers: contradicts regions
                    region: us-east-1 | regions: a,../b    | is not a region
                    region: us-east-1 | regions: us-east-1,us-east-1 | each of them once
                    eu-west-1         | us-east-1          | peers: lists this cluster's own region
                    ap-south-1        | eu-west-1          | peers[1].region: eu-west-1 is listed twice
                    -other            | ''                 | peers[1].secret: is that of another region
                    -other            | -next              | peers[1].secret: is that of another region
                    -last             | ''                 | peers[1].secondSecret: is that of another region
                    -last             | -next              | peers[1].secondSecret: is that of another region
                    cdef-next         | ''                 | peers[0].secondSecret: has fewer than 32 characters
                    cdef,             | ,                  | peers[0].secret: has fewer than 32 characters
                    http://a:1        | a:1                | peers[0].endpoints: expected a URL
                    http://a:1        | http://u:p@a       | without a user and a path
                    http://a:1        | http://a/b         | without a user and a path
                    111122223333]     | 111122223333], authority: ca.pem | peers[0].authority: needs endpoints that all use https
                    111122223333      | stator             | is not an account
                    """)
    void aRefusalNamesTheCauseAndNoSecret(String right, String wrong, String cause) {
        assertThatThrownBy(() -> read(FILE.replace(right, wrong)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining(SECRET.substring(0, 16));
    }
}
