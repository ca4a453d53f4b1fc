package io.quorate.statemachine.raft.compat;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A field or method of Ratis that is not public; an owner without a package is in {@code server.impl}.
 * It is looked up once, and {@link RatisCompatibility}
 * refuses a Ratis that lacks it. Types are given by their simple names, which relocation does not change. Thread-safe.
 */
final class PrivateMember implements Requirement {
    private final String description;
    private final Optional<AccessibleObject> member;

    private PrivateMember(String description, String owner, Function<Class<?>, Optional<AccessibleObject>> search) {
        Optional<AccessibleObject> found;
        String cause = "";
        try {
            found = search.apply(RatisClasses.load(owner.contains(".") ? owner : "server.impl." + owner));
            found.ifPresent(accessible -> accessible.setAccessible(true));
        } catch (ClassNotFoundException | LinkageError | InaccessibleObjectException | SecurityException e) {
            found = Optional.empty();
            cause = " (" + e + ")";
        }
        this.member = found;
        this.description = description + cause;
    }

    static PrivateMember field(String type, String owner, String name) {
        return new PrivateMember(
                "field " + type + " " + owner + "." + name,
                owner,
                declaring -> Arrays.stream(declaring.getDeclaredFields())
                        .filter(field -> field.getName().equals(name)
                                && field.getType().getSimpleName().equals(type))
                        .map(AccessibleObject.class::cast)
                        .findFirst());
    }

    static PrivateMember method(String result, String owner, String name, String... parameters) {
        return new PrivateMember(
                "method " + result + " " + owner + "." + name + "(" + String.join(", ", parameters) + ")",
                owner,
                declaring -> Arrays.stream(declaring.getDeclaredMethods())
                        .filter(method -> method.getName().equals(name) && hasTypes(method, result, parameters))
                        .map(AccessibleObject.class::cast)
                        .findFirst());
    }

    private static boolean hasTypes(Method method, String result, String... parameters) {
        List<String> declared = Arrays.stream(method.getParameterTypes())
                .map(Class::getSimpleName)
                .toList();
        return method.getReturnType().getSimpleName().equals(result) && declared.equals(List.of(parameters));
    }

    @Override
    public Optional<String> missing() {
        return member.isPresent() ? Optional.empty() : Optional.of(description);
    }

    /** Returns whether the member exists and the target has it. */
    boolean belongsTo(Object target) {
        return member.filter(found -> ((Member) found).getDeclaringClass().isInstance(target))
                .isPresent();
    }

    /** Reads the field. The target is ignored if the field is static. */
    Object get(Object target) {
        try {
            return ((Field) found()).get(target);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read Ratis' " + description, e);
        }
    }

    void set(Object target, Object value) {
        try {
            ((Field) found()).set(target, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(
                    "cannot write Ratis' " + description
                            + "; from Java 26 on, start the JVM with --enable-final-field-mutation=ALL-UNNAMED",
                    e);
        }
    }

    /** @throws IllegalStateException if the method throws */
    Object invoke(Object target, Object... arguments) {
        try {
            return ((Method) found()).invoke(target, arguments);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException("Ratis' " + description + " failed", e);
        }
    }

    private AccessibleObject found() {
        return member.orElseThrow(() -> new IllegalStateException("Ratis lacks " + description));
    }
}
