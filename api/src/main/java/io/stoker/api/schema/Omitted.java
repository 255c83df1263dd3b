package io.stoker.api.schema;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A component that a reply leaves out when it is null. Without this annotation a reply says
/// `null`.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Omitted {
    /// The name of another component. If it is given, this component is left out exactly when that
    /// one is null, and says `null` otherwise.
    String with() default "";
}
