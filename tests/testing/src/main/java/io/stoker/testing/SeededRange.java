package io.stoker.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/// A test that runs once for each seed of [Seeds#range], which is its `long` parameter. A failure
/// names the seed.
@Seeded
@TestTemplate
@ExtendWith(SeededRuns.class)
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface SeededRange {
    long first() default 1;

    long last();
}
