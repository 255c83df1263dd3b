package io.stoker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// No copy of a record goes through a shorter constructor, which would drop the newer components. A
/// call is a copy when its arguments read two components of a record of the same type.
class RecordCopiesTest {

    record Sample(int first, int second, int third, int added) {
        Sample(int first, int second, int third) {
            this(first, second, third, 0);
        }

        Sample dropsOwn() {
            return new Sample(first, second, 3);
        }

        static Sample dropsOthers(Sample other) {
            return new Sample(1, Math.abs(other.second()), other.third());
        }

        Sample keeps() {
            return new Sample(first, second, 3, added);
        }

        Sample makesNew() {
            return first < second ? this : new Sample(1, 2, 3);
        }
    }

    /// A `new` whose arguments are being evaluated.
    private record Call(String type, List<String> components, Set<String> read) {}

    @Test
    void noCopyGoesThroughAShorterConstructor() throws IOException {
        List<ClassModel> classes = new ArrayList<>();
        for (String module : Floors.USES.keySet()) {
            try (Stream<Path> files =
                    Files.walk(Tidy.repository().resolve(module + "/target/classes"))) {
                for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
                    classes.add(ClassFile.of().parse(file));
                }
            }
        }

        assertThat(classes.size()).isGreaterThan(1_000);
        assertThat(copies(classes))
                .as("use the record's builder or its canonical constructor")
                .isEmpty();
    }

    @Test
    void findsCopiesThroughFieldsAndAccessors() throws IOException {
        try (var bytes = Sample.class.getResourceAsStream("RecordCopiesTest$Sample.class")) {
            assertThat(copies(List.of(ClassFile.of().parse(bytes.readAllBytes()))))
                    .map(method -> method.substring(method.indexOf('.') + 1))
                    .containsExactly("dropsOwn", "dropsOthers");
        }
    }

    private static List<String> copies(List<ClassModel> classes) {
        Map<String, List<String>> records = new TreeMap<>();
        for (ClassModel type : classes) {
            type.findAttribute(Attributes.record())
                    .map(record ->
                            record.components().stream().map(one -> one.name().stringValue()))
                    .ifPresent(names ->
                            records.put(type.thisClass().asInternalName(), names.toList()));
        }
        List<String> found = new ArrayList<>();
        for (ClassModel type : classes) {
            for (var method : type.methods()) {
                if (method.code().filter(code -> copies(code, records)).isPresent()) {
                    found.add(type.thisClass().asInternalName() + "." + method.methodName());
                }
            }
        }

        return found;
    }

    private static boolean copies(CodeModel code, Map<String, List<String>> records) {
        Deque<Call> open = new ArrayDeque<>();
        for (CodeElement element : code) {
            switch (element) {
                case NewObjectInstruction made -> {
                    String type = made.className().asInternalName();
                    open.push(
                            new Call(type, records.getOrDefault(type, List.of()), new TreeSet<>()));
                }
                case InvokeInstruction init when init.name().equalsString("<init>") -> {
                    Call call = open.poll();
                    if (call != null
                            && call.read().size() >= 2
                            && init.typeSymbol().parameterCount() < call.components().size()) {
                        return true;
                    }
                }
                case InvokeInstruction method -> noteRead(open, method.method());
                case FieldInstruction field -> noteRead(open, field.field());
                default -> {}
            }
        }
        return false;
    }

    private static void noteRead(Deque<Call> open, MemberRefEntry member) {
        String name = member.name().stringValue();
        for (Call call : open) {
            if (member.owner().asInternalName().equals(call.type())
                    && call.components().contains(name)) {
                call.read().add(name);
            }
        }
    }
}
