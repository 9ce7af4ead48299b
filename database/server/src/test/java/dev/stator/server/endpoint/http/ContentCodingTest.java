package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ContentCoding.DEFLATE;
import static dev.stator.server.endpoint.http.ContentCoding.GZIP;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which coding a client gets; the odd headers are read as the service reads them. */
final class ContentCodingTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "gzip",
                "GZIP",
                "gzip, deflate",
                "br ,, gzip",
                "*",
                "*, identity",
                "*;q=0.5, identity",
                "gzip;q=0.5, identity;q=0.8",
                "*, deflate;q=0.5",
                "gzip;q=0.0001, identity"
            })
    void gzipIsPreferred(String header) {
        assertThat(ContentCoding.accepted(header)).hasValue(GZIP);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deflate",
                "deflate, gzip",
                "deflate;q=0.5, gzip;q=0.2",
                "gzip;q=0, deflate; q = 0.5",
                "*, deflate",
                "*, gzip;q=0.5"
            })
    void deflateIsChosenWhereItIsLikedBetter(String header) {
        assertThat(ContentCoding.accepted(header)).hasValue(DEFLATE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "identity",
                "identity;q=0",
                "br, zstd, compress",
                "x-gzip",
                "gzip ;q=0",
                "*;q=0",
                "br, *;q=0",
                "\"gzip\"",
                "gzip br",
                "gzip:q=1"
            })
    void othersAreNotToBeHad(String header) {
        assertThat(ContentCoding.accepted(header)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gzip;q=9, deflate;q=10",
                "deflate;q=0.5, gzip;q=2",
                "deflate;q=0.5, gzip;q=0.x",
                "deflate;q=0.5, gzip;q=1;q=0.2",
                "deflate;q=-1, gzip;q=0.1",
                "gzip;q =0;q=1",
                "gzip;q=0, gzip;q=1"
            })
    void weightsThatAreWrongCountAsTheServiceCountsThem(String header) {
        assertThat(ContentCoding.accepted(header)).hasValue(GZIP);
    }

    @Test
    void theFirstWeightCountsEvenWithinAnotherName() {
        assertThat(ContentCoding.accepted("gzip; q=0;q=1")).isEmpty();
        assertThat(ContentCoding.accepted("gzip;nq=0;q=1")).isEmpty();
    }

    @Test
    void whoSaysNothingGetsNothing() {
        assertThat(ContentCoding.accepted(null)).isEqualTo(Optional.empty());
    }
}
