package io.stoker.bench;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.HashSet;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;

/// Loads Stoker's classes once more, so that each call and each turn of a loop in the core counts
/// as a step of [Steps].
///
/// So the work that a decision takes is a number that is the same on every machine, however busy,
/// and no scan of jobs or nodes hides from it. What the JDK does inside its own loops is not seen.
final class CountingLoader extends ClassLoader {

    private static final List<String> COUNTED =
            List.of("io.stoker.model.", "io.stoker.scheduler.", "io.stoker.control.");
    private static final Set<String> SHARED =
            Set.of(Steps.class.getName(), GrowthCase.class.getName());
    private static final ClassDesc STEPS = Steps.class.describeConstable().orElseThrow();

    private final ClassFile classes;

    CountingLoader(ClassLoader parent) {
        super(parent);
        classes =
                ClassFile.of(
                        ClassFile.ClassHierarchyResolverOption.of(
                                ClassHierarchyResolver.ofResourceParsing(parent).cached()));
    }

    /// {@return the case with this simple name, whose steps are counted}
    GrowthCase growthCase(String name) {
        return ServiceLoader.load(GrowthCase.class, this).stream()
                .filter(one -> one.type().getSimpleName().equals(name))
                .findFirst()
                .orElseThrow()
                .get();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.stoker.") || SHARED.contains(name)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            if (COUNTED.stream().anyMatch(name::startsWith)) {
                bytes =
                        classes.transformClass(
                                classes.parse(bytes),
                                ClassTransform.transformingMethodBodies(
                                        CodeTransform.ofStateful(Counted::new)));
            }
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }

    /// Puts a step where a method begins, and before each jump back.
    private static final class Counted implements CodeTransform {
        private final Set<Label> passed = new HashSet<>();

        @Override
        public void atStart(CodeBuilder code) {
            step(code);
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (element instanceof LabelTarget target) {
                passed.add(target.label());
            } else if (element instanceof BranchInstruction jump
                    && passed.contains(jump.target())) {
                step(code);
            }
            code.with(element);
        }

        private static void step(CodeBuilder code) {
            code.invokestatic(STEPS, "one", ConstantDescs.MTD_void);
        }
    }
}
