package io.quorate.tests.kit.machine;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ConstantPoolBuilder;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes one class use {@link SimulatedMachine} in place of the real machine. No replacement changes the types on the stack, so the stack
 * maps are kept: computing new ones would load other classes.
 *
 * @param className with slashes, as in {@code java/lang/System}
 */
record ClassPatch(String className) {
    static final String MACHINE = "io/quorate/tests/kit/machine/SimulatedMachine";

    private static final ClassDesc MACHINE_CLASS = ClassDesc.ofInternalName(MACHINE);
    private static final ClassFile FILES = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);

    /** Static members by owner, which {@link SimulatedMachine} has under the same name and type. */
    private static final Map<String, Set<String>> REDIRECTED = Map.of(
            "java/lang/System", Set.of("currentTimeMillis", "nanoTime"),
            "jdk/internal/misc/VM", Set.of("getNanoTimeAdjustment"),
            "java/lang/Math", Set.of("random"),
            "java/lang/StrictMath", Set.of("random"),
            "java/util/UUID", Set.of("randomUUID"),
            "java/util/concurrent/ThreadLocalRandom", Set.of("current"),
            "java/net/InetAddress", Set.of("getLocalHost"),
            "java/util/ImmutableCollections", Set.of("SALT32L", "REVERSE"));

    /** The methods of {@link SimulatedMachine} that replace the constructors without arguments. */
    private static final Map<String, String> FACTORIES = Map.of(
            "java/util/Random", "newRandom",
            "java/util/SplittableRandom", "newSplittableRandom",
            "java/security/SecureRandom", "newSecureRandom");

    /** Returns the changed class file, or nothing if the class uses none of these members. */
    Optional<byte[]> applyTo(byte[] classFile) {
        ClassModel model = FILES.parse(classFile);
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof MemberRefEntry member && (isRedirected(member) || hasFactory(member))) {
                return Optional.of(FILES.transformClass(model, ClassTransform.transformingMethods((method, part) -> {
                    if (part instanceof CodeModel code) {
                        method.withCode(out -> rewrite(code, out));
                    } else {
                        method.with(part);
                    }
                })));
            }
        }
        return Optional.empty();
    }

    private void rewrite(CodeModel code, CodeBuilder out) {
        List<CodeElement> elements = code.elementList();
        int next = 0;
        while (next < elements.size()) {
            if (next + 2 < elements.size()
                    && elements.get(next) instanceof NewObjectInstruction
                    && elements.get(next + 1) instanceof StackInstruction copy
                    && copy.opcode() == Opcode.DUP
                    && elements.get(next + 2) instanceof InvokeInstruction call
                    && hasFactory(call.method())) {
                out.invokestatic(
                        MACHINE_CLASS,
                        FACTORIES.get(call.owner().asInternalName()),
                        MethodTypeDesc.of(call.owner().asSymbol()));
                next += 3;
            } else {
                rewrite(elements.get(next++), out);
            }
        }
        code.findAttribute(Attributes.stackMapTable()).ifPresent(out::with);
    }

    private void rewrite(CodeElement element, CodeBuilder out) {
        if (element instanceof InvokeInstruction call && isRedirected(call.method())) {
            out.invokestatic(MACHINE_CLASS, call.name().stringValue(), call.typeSymbol());
        } else if (element instanceof FieldInstruction use && isRedirected(use.field())) {
            out.fieldAccess(use.opcode(), MACHINE_CLASS, use.name().stringValue(), use.typeSymbol());
        } else if (element instanceof FieldInstruction use && readsCachedEnumHash(use)) {
            out.pop().iconst_0();
        } else if (element instanceof InvokeDynamicInstruction site) {
            redirectMethodReferences(site, out);
        } else {
            out.with(element);
        }
    }

    private void redirectMethodReferences(InvokeDynamicInstruction site, CodeBuilder out) {
        ConstantPoolBuilder pool = out.constantPool();
        List<LoadableConstantEntry> arguments =
                new ArrayList<>(site.invokedynamic().bootstrap().arguments());
        arguments.replaceAll(
                argument -> argument instanceof MethodHandleEntry handle && isRedirected(handle.reference())
                        ? pool.methodHandleEntry(
                                handle.kind(),
                                pool.methodRefEntry(
                                        pool.classEntry(MACHINE_CLASS),
                                        handle.reference().nameAndType()))
                        : argument);
        out.invokedynamic(pool.invokeDynamicEntry(
                pool.bsmEntry(site.invokedynamic().bootstrap().bootstrapMethod(), arguments),
                site.invokedynamic().nameAndType()));
    }

    /** That cache would hide every use of a hash code but the first. */
    private boolean readsCachedEnumHash(FieldInstruction use) {
        return className.equals("java/lang/Enum") && use.opcode() == Opcode.GETFIELD && is(use.field(), "hash", "I");
    }

    private boolean isRedirected(MemberRefEntry member) {
        String owner = member.owner().asInternalName();
        return switch (className) {
            case "java/lang/System" -> is(member, "lineSeparator", "Ljava/lang/String;");
            case "java/nio/charset/Charset" -> is(member, "defaultCharset", "Ljava/nio/charset/Charset;");
            case "java/lang/Enum" -> member.name().equalsString("identityHashCode");
            default ->
                REDIRECTED.getOrDefault(owner, Set.of()).contains(member.name().stringValue())
                        || owner.equals("java/util/Collections") && is(member, "shuffle", "(Ljava/util/List;)V");
        };
    }

    private static boolean hasFactory(MemberRefEntry member) {
        return FACTORIES.containsKey(member.owner().asInternalName()) && is(member, "<init>", "()V");
    }

    private static boolean is(MemberRefEntry member, String name, String descriptor) {
        return member.name().equalsString(name) && member.type().equalsString(descriptor);
    }
}
