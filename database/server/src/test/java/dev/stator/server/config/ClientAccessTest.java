package dev.stator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ClientAccessTest {
    @Test
    void theSignedRegionCountsOnlyWhereItMakesAnArn() {
        assertThat(List.of("eu-west-1", "AZaz09", "x".repeat(40)))
                .allMatch(signed -> ClientAccess.OPEN.regionFor(signed).equals(signed));
        assertThat(List.of("", "a:b", "a b", "a_b", "é", "x".repeat(41)))
                .map(ClientAccess.OPEN::regionFor)
                .containsOnly(ClientAccess.DEFAULT_REGION);
    }
}
