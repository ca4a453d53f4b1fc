package io.quorate.tests.kit.machine;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads the references of a class file, and points some of them elsewhere (JVM specification, 4.4). It only appends to the constant pool and
 * overwrites bytes in place, so no offset or stack map changes, and no bytecode library is needed.
 */
public final class ClassPatch {
    private static final int POOL_COUNT_AT = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int NAME_AND_TYPE = 12;

    private static final byte ICONST_0 = 0x03;
    private static final byte ALOAD_0 = 0x2a;
    private static final byte DUP = 0x59;
    private static final byte IRETURN = (byte) 0xac;
    private static final byte GETFIELD = (byte) 0xb4;
    private static final byte INVOKESPECIAL = (byte) 0xb7;
    private static final byte INVOKESTATIC = (byte) 0xb8;
    private static final byte NEW = (byte) 0xbb;

    /**
     * A field or a method that the class uses.
     *
     * @param index in the constant pool
     * @param owner with slashes, as in {@code java/lang/System}
     */
    public record Member(int index, String owner, String name, String descriptor) {
        @Override
        public String toString() {
            return owner + "." + name + descriptor;
        }
    }

    private final ByteBuffer file;

    /** Where each entry of the pool begins; 0 for the unused indices. */
    private final int[] offsets;

    private final int poolEnd;
    private final ByteArrayOutputStream added = new ByteArrayOutputStream();
    private int nextIndex;

    /** @throws IllegalArgumentException if the pool has a kind of entry that Java 25 does not have */
    public ClassPatch(byte[] classFile) {
        file = ByteBuffer.wrap(classFile.clone());
        nextIndex = u16(POOL_COUNT_AT);
        offsets = new int[nextIndex];
        int at = POOL_COUNT_AT + 2;
        int index = 1;
        while (index < offsets.length) {
            offsets[index] = at;
            int tag = file.get(at);
            at += 1 + length(tag, at);
            index += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        poolEnd = at;
    }

    private int length(int tag, int at) {
        return switch (tag) {
            case UTF8 -> 2 + u16(at + 1);
            case CLASS, 8, 16, 19, 20 -> 2;
            case 15 -> 3;
            case 3, 4, FIELD, METHOD, INTERFACE_METHOD, NAME_AND_TYPE, 17, 18 -> 4;
            case LONG, DOUBLE -> 8;
            default -> throw new IllegalArgumentException("unknown kind " + tag + " in a constant pool");
        };
    }

    public List<Member> members() {
        List<Member> members = new ArrayList<>();
        for (int index = 1; index < offsets.length; index++) {
            int at = offsets[index];
            if (at != 0 && file.get(at) >= FIELD && file.get(at) <= INTERFACE_METHOD) {
                int nameAndType = offsets[u16(at + 3)];
                members.add(new Member(
                        index,
                        text(u16(offsets[u16(at + 1)] + 1)),
                        text(u16(nameAndType + 1)),
                        text(u16(nameAndType + 3))));
            }
        }
        return members;
    }

    /** Makes the class use the static member of another class that has the same name and type. */
    void redirect(Member member, String owner) {
        file.putShort(offsets[member.index()] + 1, (short) addClass(owner));
    }

    /** Replaces each {@code new X()} by a call of a static method that returns an {@code X}. */
    void replaceConstruction(Member constructor, String owner, String method) {
        int type = u16(offsets[constructor.index()] + 1);
        int factory = addMethod(owner, method, "()L" + constructor.owner() + ";");
        replaceCode(
                ByteBuffer.allocate(7)
                        .put(NEW)
                        .putShort((short) type)
                        .put(DUP)
                        .put(INVOKESPECIAL)
                        .putShort((short) constructor.index()),
                ByteBuffer.allocate(7).put(INVOKESTATIC).putShort((short) factory)); // The remaining zeros are nop.
    }

    /** Replaces {@code return super.hashCode()} by a call of a static method that takes the object. */
    void replaceInheritedHash(Member hashCode, String owner, String method) {
        int hash = addMethod(owner, method, "(Ljava/lang/Object;)I");
        replaceCode(
                ByteBuffer.allocate(5)
                        .put(ALOAD_0)
                        .put(INVOKESPECIAL)
                        .putShort((short) hashCode.index())
                        .put(IRETURN),
                ByteBuffer.allocate(5)
                        .put(ALOAD_0)
                        .put(INVOKESTATIC)
                        .putShort((short) hash)
                        .put(IRETURN));
    }

    /** Makes each read of an {@code int} field of {@code this} give 0. */
    void replaceReadsByZero(Member field) {
        replaceCode(
                ByteBuffer.allocate(4).put(ALOAD_0).put(GETFIELD).putShort((short) field.index()),
                ByteBuffer.allocate(4).put(ICONST_0)); // The remaining zeros are nop.
    }

    private void replaceCode(ByteBuffer old, ByteBuffer replacement) {
        int length = old.capacity();
        for (int at = poolEnd; at + length <= file.capacity(); at++) {
            if (Arrays.equals(file.array(), at, at + length, old.array(), 0, length)) {
                file.put(at, replacement.array());
            }
        }
    }

    /** Returns the changed class file; empty if nothing was changed, or if its pool has no room. */
    Optional<byte[]> patched() {
        if (added.size() == 0 || nextIndex > Character.MAX_VALUE) {
            return Optional.empty();
        }
        return Optional.of(ByteBuffer.allocate(file.capacity() + added.size())
                .put(file.array(), 0, poolEnd)
                .put(added.toByteArray())
                .put(file.array(), poolEnd, file.capacity() - poolEnd)
                .putShort(POOL_COUNT_AT, (short) nextIndex)
                .array());
    }

    private int addMethod(String owner, String name, String descriptor) {
        return add(METHOD, addClass(owner), add(NAME_AND_TYPE, addText(name), addText(descriptor)));
    }

    private int addClass(String name) {
        return add(CLASS, addText(name));
    }

    private int addText(String ascii) {
        int index = add(UTF8, ascii.length());
        added.writeBytes(ascii.getBytes(StandardCharsets.US_ASCII));
        return index;
    }

    private int add(int tag, int... fields) {
        added.write(tag);
        for (int field : fields) {
            added.write(field >> 8);
            added.write(field);
        }
        return nextIndex++;
    }

    private String text(int index) {
        return new String(file.array(), offsets[index] + 3, u16(offsets[index] + 1), StandardCharsets.UTF_8);
    }

    private int u16(int at) {
        return file.getChar(at);
    }
}
