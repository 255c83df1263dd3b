package io.stoker.testing;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/// Gives a [Seeded] test fewer seeds in the quick run. Other tests keep all of theirs, because CI
/// runs only the seeded ones again.
final class FewSeeds implements InvocationInterceptor {

    static final String PROPERTY = "stoker.quick";

    private static final int DIVISOR = 10;
    private static final ScopedValue<Boolean> ACTIVE = ScopedValue.newInstance();

    static boolean active() {
        return ACTIVE.orElse(false);
    }

    static int count(int all) {
        return active() ? Math.ceilDiv(all, DIVISOR) : all;
    }

    static ScopedValue.Carrier scope(ExtensionContext context) {
        return ScopedValue.where(
                ACTIVE,
                context.getConfigurationParameter(PROPERTY, Boolean::valueOf).orElse(false));
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> test,
            ReflectiveInvocationContext<Method> method,
            ExtensionContext context)
            throws Throwable {
        scope(context)
                .call(() -> {
                    test.proceed();
                    return test;
                });
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<@Nullable Void> test,
            ReflectiveInvocationContext<Method> method,
            ExtensionContext context)
            throws Throwable {
        interceptTestMethod(test, method, context);
    }
}
