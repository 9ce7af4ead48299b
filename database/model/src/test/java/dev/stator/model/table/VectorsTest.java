package dev.stator.model.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.DecimalNumber;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class VectorsTest {
    private static float toFloat(BigDecimal number) {
        return Vectors.toFloat(new AttributeValue.N(new DecimalNumber(number)));
    }

    @Test
    void aNumberBecomesTheNearestFloatAlsoBesideAMidpoint() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++) {
            float lower = (float) (random.nextGaussian() * Math.pow(10, random.nextInt(-8, 8)));
            BigDecimal number =
                    new BigDecimal(((double) lower + Math.nextUp(lower)) / 2)
                            .round(new MathContext(random.nextInt(1, 30)));
            assertThat(toFloat(number))
                    .as("%s", number)
                    .isEqualTo(Float.parseFloat(number.toString()));
        }
    }

    @Test
    void onlyNumbersInTheRangeOfFloatsAreFinite() {
        assertThat(toFloat(new BigDecimal("-3.4028235E38"))).isEqualTo(-Float.MAX_VALUE);
        assertThat(toFloat(new BigDecimal("3.5E38"))).isInfinite();
        assertThat(toFloat(new BigDecimal("-1E-100"))).hasToString("0.0");
        assertThat(Vectors.toFloat(new AttributeValue.S("1"))).isNaN();
    }
}
