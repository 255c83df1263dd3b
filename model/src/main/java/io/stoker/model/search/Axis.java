package io.stoker.model.search;

import io.stoker.model.generator.Draws;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;

/// The values of one name in `matrix`.
///
/// @param texts as they were written; of a range, its two ends
public record Axis(Kind kind, List<String> texts) {
    /// Digits of a drawn value.
    private static final MathContext DIGITS = new MathContext(6);

    private static final String NUMBER =
            "[-+]?(\\d{1,20}\\.?\\d{0,20}|\\.\\d{1,20})([eE][-+]?\\d{1,2})?";

    public enum Kind {
        LIST(""),
        /// Evenly between two numbers.
        RANGE("range"),
        /// Evenly between their logarithms.
        LOG("log");

        private final String key;

        Kind(String key) {
            this.key = key;
        }

        /// {@return its key in a job file}
        public String key() {
            return key;
        }
    }

    public Axis {
        texts = List.copyOf(texts);
        if (kind != Kind.LIST && !areEnds(kind, texts)) {
            throw new IllegalArgumentException(
                    "%s: expected two numbers%s, the lower first, such as %s, found %.200s"
                            .formatted(
                                    kind.key,
                                    kind == Kind.LOG ? " above 0" : "",
                                    kind == Kind.LOG ? "[1e-5, 1e-3]" : "[0, 1]",
                                    texts));
        }
    }

    private static boolean areEnds(Kind kind, List<String> texts) {
        return texts.size() == 2
                && texts.stream().allMatch(text -> text.matches(NUMBER))
                && Double.parseDouble(texts.getFirst()) < Double.parseDouble(texts.getLast())
                && (kind != Kind.LOG || Double.parseDouble(texts.getFirst()) > 0);
    }

    public boolean isRange() {
        return kind != Kind.LIST;
    }

    /// {@return a value of a range, without an exponent}
    public String draw(Draws draws) {
        var low = new BigDecimal(texts.getFirst());
        var high = new BigDecimal(texts.getLast());
        double unit = draws.unit();
        double value =
                kind == Kind.LOG
                        ? low.doubleValue()
                                * StrictMath.pow(high.doubleValue() / low.doubleValue(), unit)
                        : low.doubleValue() + (high.doubleValue() - low.doubleValue()) * unit;
        return new BigDecimal(value, DIGITS)
                .max(low)
                .min(high)
                .stripTrailingZeros()
                .toPlainString();
    }
}
