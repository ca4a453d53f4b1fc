package io.quorate.tables.codec;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;

/**
 * Calls the canonical constructor and the accessors of a record class, which need not be public. A singleton, such as Kotlin's
 * {@code Unit} or another {@code object}, counts as a record without fields.
 */
final class RecordAccess {
    private static final MethodType OBJECT_TO_OBJECT = MethodType.methodType(Object.class, Object.class);
    private static final String SINGLETON = "INSTANCE";
    private static final ClassValue<RecordAccess> OF_CLASS = new ClassValue<>() {
        @Override
        protected RecordAccess computeValue(Class<?> type) {
            return new RecordAccess(type);
        }
    };

    private final MethodHandle constructor;
    private final MethodHandle[] accessors;

    private RecordAccess(Class<?> type) {
        RecordComponent[] components = componentsOf(type).toArray(RecordComponent[]::new);
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        accessors = new MethodHandle[components.length];
        try {
            RecordAccess.class.getModule().addReads(type.getModule());
            MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
            constructor = (type.isRecord()
                            ? lookup.findConstructor(type, MethodType.methodType(void.class, types))
                            : lookup.findStaticGetter(type, SINGLETON, type))
                    .asSpreader(Object[].class, types.length)
                    .asType(OBJECT_TO_OBJECT);
            for (int i = 0; i < components.length; i++) {
                accessors[i] = lookup.unreflect(components[i].getAccessor()).asType(OBJECT_TO_OBJECT);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type.getName() + " is not accessible; open its package", e);
        }
    }

    static boolean fits(Class<?> type) {
        Field[] fields = type.getDeclaredFields();
        return type.isRecord()
                || type.getSuperclass() == Object.class
                        && Modifier.isFinal(type.getModifiers())
                        && Arrays.stream(fields).allMatch(field -> Modifier.isStatic(field.getModifiers()))
                        && Arrays.stream(fields)
                                .anyMatch(field -> field.getName().equals(SINGLETON) && field.getType() == type);
    }

    static List<RecordComponent> componentsOf(Class<?> type) {
        return type.isRecord() ? List.of(type.getRecordComponents()) : List.of();
    }

    static RecordAccess of(Class<?> type) {
        return OF_CLASS.get(type);
    }

    Object get(Object record, int component) {
        return call(accessors[component], record);
    }

    /** @throws CodecException if the constructor rejects the values */
    Object create(Object[] components) {
        try {
            return call(constructor, components);
        } catch (RuntimeException e) {
            throw rejected(e);
        }
    }

    /** Quotes only a message that the author wrote. Those of the JVM's own exceptions depend on its version and its compiler. */
    private static CodecException rejected(RuntimeException e) {
        boolean authored = e.getClass() == IllegalArgumentException.class || e instanceof CodecException;
        String reason = authored && e.getMessage() != null
                ? e.getMessage()
                : "the constructor threw " + e.getClass().getSimpleName();
        return new CodecException("", reason, e);
    }

    // A method handle declares Throwable, although these targets can declare no checked exception.
    @SuppressWarnings("checkstyle:IllegalCatch")
    private static Object call(MethodHandle handle, Object argument) {
        try {
            return (Object) handle.invokeExact(argument);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a record threw a checked exception", e);
        }
    }
}
