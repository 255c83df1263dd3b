package io.stoker.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// A test that takes its seeds from [Seeds]. `./verify` runs it on a few of them, `--full` on all,
/// and `--explore` on new ones.
@Tag("seeded")
@ExtendWith(FewSeeds.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Seeded {}
