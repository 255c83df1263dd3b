package io.stoker.chaos.edge;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A change of the code of one method, as a careless hand might make it.
///
/// @param type name of the class below `io.stoker`
/// @param method its name; lambdas in it count too
/// @param change what is changed, wherever it stands in the method
record Edit(String type, String method, Change change) {

    /// What is changed.
    sealed interface Change {}

    /// A call or a field gives this instead: a number, or nothing for an empty `Optional` or list.
    record Gives(String member, List<ConstantDesc> instead) implements Change {}

    /// A number comes out one higher.
    record OneMore(String member) implements Change {}

    /// A call that gives nothing, or an assignment, is left out.
    record Skips(String member) implements Change {}

    /// A number in the text is another one.
    record Number(ConstantDesc before, ConstantDesc after) implements Change {}

    /// All long numbers that are compared are found equal.
    record AllEqual() implements Change {}

    static Edit gives(String type, String method, String member, ConstantDesc instead) {
        return new Edit(type, method, new Gives(member, List.of(instead)));
    }

    static Edit givesNothing(String type, String method, String member) {
        return new Edit(type, method, new Gives(member, List.of()));
    }

    static Edit skips(String type, String method, String member) {
        return new Edit(type, method, new Skips(member));
    }

    /// {@return whether this is the method, or a lambda in it}
    boolean concerns(String name) {
        return name.equals(method) || name.startsWith("lambda$" + method + "$");
    }

    /// Writes one instruction and, if it is concerned, what the bug makes of it.
    ///
    /// @return whether it was
    private boolean write(CodeBuilder out, CodeElement element, String bug) {
        if (change instanceof Skips skips && !operands(element, skips.member()).isEmpty()) {
            isActive(out, bug)
                    .ifThenElse(
                            skipped ->
                                    operands(element, skips.member())
                                            .reversed()
                                            .forEach(type -> pop(skipped, type)),
                            kept -> kept.with(element));
            return true;
        }
        out.with(element);
        Optional<Consumer<CodeBuilder>> after = after(element);
        after.ifPresent(code -> isActive(out, bug).ifThen(code::accept));
        return after.isPresent();
    }

    private static CodeBuilder isActive(CodeBuilder out, String bug) {
        return out.loadConstant(bug)
                .invokestatic(
                        ClassDesc.of(ActiveBug.class.getName()),
                        "is",
                        MethodTypeDesc.of(ConstantDescs.CD_boolean, ConstantDescs.CD_String));
    }

    /// {@return the code that changes the result of an instruction; empty if it is not concerned}
    private Optional<Consumer<CodeBuilder>> after(CodeElement element) {
        return switch (change) {
            case Gives gives when type(element, gives.member()).length > 0 ->
                    Optional.of(
                            out -> give(out, type(element, gives.member())[0], gives.instead()));
            case OneMore more when type(element, more.member()).length > 0 ->
                    Optional.of(out -> out.loadConstant(1L).ladd());
            case Number number
                    when element instanceof ConstantInstruction constant
                            && constant.constantValue().equals(number.before()) ->
                    Optional.of(out ->
                            give(out, constant.typeKind().upperBound(), List.of(number.after())));
            case AllEqual()
                    when element instanceof OperatorInstruction operator
                            && operator.opcode() == Opcode.LCMP ->
                    Optional.of(out -> out.pop().iconst_0());
            case Gives _, OneMore _, Number _, AllEqual _, Skips _ -> Optional.empty();
        };
    }

    /// {@return what a call of `member`, or a look at it, gives; none for other instructions}
    private static ClassDesc[] type(CodeElement element, String member) {
        return switch (element) {
            case InvokeInstruction call when call.name().equalsString(member) ->
                    new ClassDesc[] {call.typeSymbol().returnType()};
            case FieldInstruction field
                    when field.opcode() == Opcode.GETFIELD && field.name().equalsString(member) ->
                    new ClassDesc[] {field.typeSymbol()};
            default -> new ClassDesc[0];
        };
    }

    private static void give(CodeBuilder out, ClassDesc type, List<ConstantDesc> instead) {
        pop(out, type);
        if (instead.isEmpty()) {
            String name = type.displayName().equals("Optional") ? "empty" : "of";
            out.invokestatic(type, name, MethodTypeDesc.of(type), name.equals("of"));
        } else {
            out.loadConstant(instead.getFirst());
        }
    }

    /// {@return what a call of `member`, or an assignment to it, takes from the stack}
    private static List<ClassDesc> operands(CodeElement element, String member) {
        return switch (element) {
            case InvokeInstruction call when call.name().equalsString(member) ->
                    call.opcode() == Opcode.INVOKESTATIC
                            ? call.typeSymbol().parameterList()
                            : call.typeSymbol()
                                    .insertParameterTypes(0, ConstantDescs.CD_Object)
                                    .parameterList();
            case FieldInstruction field
                    when field.opcode() == Opcode.PUTFIELD && field.name().equalsString(member) ->
                    List.of(ConstantDescs.CD_Object, field.typeSymbol());
            default -> List.of();
        };
    }

    private static void pop(CodeBuilder out, ClassDesc type) {
        if (TypeKind.from(type).slotSize() == 2) {
            out.pop2();
        } else {
            out.pop();
        }
    }

    /// {@return the class file with this change, which acts while `bug` is the [ActiveBug]}
    ///
    /// @throws IllegalStateException when there is nothing to change: the code has moved on
    byte[] apply(byte[] original, ClassFile files, String bug) {
        boolean[] changed = {false};
        byte[] after =
                files.transformClass(
                        files.parse(original),
                        java.lang.classfile.ClassTransform.transformingMethodBodies(
                                one -> concerns(one.methodName().stringValue()),
                                (out, element) -> changed[0] |= write(out, element, bug)));
        if (!changed[0]) {
            throw new IllegalStateException(
                    "%s.%s has nothing to plant a bug in: expected %s"
                            .formatted(type, method, change));
        }
        return after;
    }
}
