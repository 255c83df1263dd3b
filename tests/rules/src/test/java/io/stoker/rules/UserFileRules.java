package io.stoker.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaCodeUnitReference;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/// The rules for files that the agent touches as a job's user.
final class UserFileRules {

    /// Methods that run their argument as the user.
    private static final Set<String> AS_USER =
            Set.of("UserFiles.access", "UserFiles.test", "FileRights.run");

    /// These call access(2), which checks with the real user id.
    private static final Set<String> AS_ROOT =
            Set.of(
                    "Files.exists",
                    "Files.notExists",
                    "Files.isExecutable",
                    "Files.isReadable",
                    "Files.isWritable",
                    "Files.createDirectories",
                    "File.canExecute",
                    "File.canRead",
                    "File.canWrite");

    private UserFileRules() {}

    static ArchRule onlyUserFilesChangesIdentity() {
        return noClasses()
                .that()
                .doNotHaveSimpleName("UserFiles")
                .and()
                .doNotHaveSimpleName("ThreadIdentity")
                .should()
                .accessTargetWhere(
                        DescribedPredicate.describe(
                                "ThreadIdentity.as",
                                access -> name(access).equals("ThreadIdentity.as")))
                .as("only UserFiles acts as a user");
    }

    /// The verbs act only as the controller's account, in its data directory on a local disk.
    static ArchRule nothingChecksAsRootWhileItActsAsAUser() {
        return classes()
                .that()
                .resideOutsideOfPackage("io.stoker.dist..")
                .should(
                        new ArchCondition<>("use EffectiveAccess in code that runs as a user") {
                            @Override
                            public void check(JavaClass type, ConditionEvents events) {
                                type.getCodeUnits().stream()
                                        .filter(unit ->
                                                calls(unit)
                                                        .map(UserFileRules::name)
                                                        .anyMatch(AS_USER::contains))
                                        .flatMap(UserFileRules::calls)
                                        .filter(call ->
                                                call.isDeclaredInLambda()
                                                        || call instanceof JavaCodeUnitReference)
                                        .forEach(call ->
                                                follow(call, type, new HashSet<>(), events));
                            }
                        });
    }

    private static void follow(
            JavaCodeUnitAccess<?> call,
            JavaClass from,
            Set<JavaCodeUnit> seen,
            ConditionEvents events) {
        if (AS_ROOT.contains(name(call))) {
            events.add(
                    SimpleConditionEvent.violated(
                            call, "from " + from.getSimpleName() + ": " + call.getDescription()));
        } else if (call.getTargetOwner().getPackageName().startsWith("io.stoker")) {
            call.getTarget().resolveMember().filter(seen::add).stream()
                    .flatMap(UserFileRules::calls)
                    .forEach(next -> follow(next, from, seen, events));
        }
    }

    private static Stream<JavaCodeUnitAccess<?>> calls(JavaCodeUnit unit) {
        return Stream.concat(
                unit.getCallsFromSelf().stream(), unit.getCodeUnitReferencesFromSelf().stream());
    }

    private static String name(JavaAccess<?> access) {
        return access.getTargetOwner().getSimpleName() + "." + access.getName();
    }
}
