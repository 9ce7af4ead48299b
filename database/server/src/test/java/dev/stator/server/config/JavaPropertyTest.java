package dev.stator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JavaPropertyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SHARDS               | 16 | ''
                    SHARDS               | 3  | -Dstator.shards is none of 1, 2, 4, 8 and 16: 3
                    SPLIT_SIZE_BYTES     | 1  | ''
                    SPLIT_SIZE_BYTES     | 1g | -Dstator.split.sizeBytes is not a whole number above 0: 1g
                    STREAM_SHARD_SECONDS | 4h | ''
                    STREAM_SHARD_SECONDS | 0  | -Dstator.changeLog.shardSeconds is not a whole number above 0: 0
                    """)
    void aValueThatCannotBeUsedIsNamed(JavaProperty property, String text, String problem) {
        assertThat(property.problemOf(text).orElse("")).isEqualTo(problem);
    }
}
