package io.quorate.tables.codec;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A class with its type arguments, in which no variable is left. An array has those of its components. */
record JavaType(Class<?> raw, List<JavaType> arguments) implements Type {
    /** Stands for an argument that nothing names. That is a mistake only if a field has its type. */
    private static final JavaType UNKNOWN = new JavaType(Object.class, List.of());

    /** Is bound to the variables of a class that cannot be of this type, as {@code Many<V> implements Box<List<V>>} is no {@code Box<Long>}. */
    private static final JavaType IMPOSSIBLE = new JavaType(JavaType.class, List.of());

    static JavaType of(Type type) {
        return UNKNOWN.resolve(type);
    }

    JavaType typeOf(RecordComponent component) {
        return resolve(component.getGenericType());
    }

    JavaType argument(int index) {
        if (index >= arguments.size()) {
            throw new IllegalArgumentException(raw.getSimpleName() + " needs its type arguments");
        }
        return arguments.get(index);
    }

    /** This type as the given interface, with the arguments that it passes to it. */
    Optional<JavaType> as(Class<?> target) {
        if (raw == target) {
            return Optional.of(this);
        }
        return Arrays.stream(raw.getGenericInterfaces())
                .filter(parent -> target.isAssignableFrom(
                        (Class<?>) (parent instanceof ParameterizedType generic ? generic.getRawType() : parent)))
                .findFirst()
                .flatMap(parent -> resolve(parent).as(target));
    }

    /** The classes that implement this sealed interface, also through others, each with the arguments that follow from this one's. */
    List<JavaType> permitted() {
        if (!raw.isSealed() || !raw.isInterface()) {
            return hasImpossibleField() ? List.of() : List.of(this);
        }
        Map<Class<?>, JavaType> members = new LinkedHashMap<>();
        for (Class<?> member : raw.getPermittedSubclasses()) {
            Map<Type, JavaType> bound = new HashMap<>();
            Arrays.stream(member.getGenericInterfaces())
                    .filter(parent -> parent instanceof ParameterizedType generic && generic.getRawType() == raw)
                    .forEach(parent -> bind(parent, bound));
            List<JavaType> passed = Arrays.stream(member.getTypeParameters())
                    .map(variable -> bound.getOrDefault(variable, UNKNOWN))
                    .toList();
            new JavaType(member, passed).permitted().forEach(each -> members.putIfAbsent(each.raw, each));
        }
        return List.copyOf(members.values());
    }

    /** A class that cannot be of this type stays a case if its fields can be stored, because stored catalogs list it. */
    private boolean hasImpossibleField() {
        return isImpossible()
                && RecordAccess.componentsOf(raw).stream().map(this::typeOf).anyMatch(JavaType::isImpossible);
    }

    private boolean isImpossible() {
        return equals(IMPOSSIBLE) || arguments.stream().anyMatch(JavaType::isImpossible);
    }

    /** Notes which parts of this type stand in the places of a declaration's variables. */
    private void bind(Type declared, Map<Type, JavaType> bound) {
        if (declared instanceof TypeVariable<?>) {
            bound.put(declared, this);
        } else if (declared instanceof WildcardType wildcard) {
            bind(wildcard.getUpperBounds()[0], bound);
        } else if (declared instanceof ParameterizedType generic && generic.getRawType() == raw) {
            for (int i = 0; i < arguments.size(); i++) {
                arguments.get(i).bind(generic.getActualTypeArguments()[i], bound);
            }
        } else if (declared instanceof ParameterizedType other) {
            Arrays.stream(other.getActualTypeArguments()).forEach(argument -> IMPOSSIBLE.bind(argument, bound));
        }
    }

    /** Replaces the variables of this class in a type that its declaration names. */
    private JavaType resolve(Type type) {
        if (type instanceof JavaType resolved) {
            return resolved;
        } else if (type instanceof Class<?> plain) {
            return new JavaType(plain, List.of());
        } else if (type instanceof ParameterizedType generic) {
            return new JavaType(
                    (Class<?>) generic.getRawType(),
                    Arrays.stream(generic.getActualTypeArguments())
                            .map(this::resolve)
                            .toList());
        } else if (type instanceof GenericArrayType array) {
            JavaType component = resolve(array.getGenericComponentType());
            return new JavaType(component.raw.arrayType(), component.arguments);
        } else if (type instanceof WildcardType wildcard) { // Kotlin compiles List<Item> to List<? extends Item>.
            return resolve(wildcard.getUpperBounds()[0]);
        } else if (type instanceof TypeVariable<?> variable && variable.getGenericDeclaration() == raw) {
            return argument(List.of(raw.getTypeParameters()).indexOf(variable));
        }
        throw new IllegalArgumentException(type.getTypeName() + " cannot be stored; name an exact type");
    }

    @Override
    public String toString() {
        return raw.getSimpleName()
                + (arguments.isEmpty()
                        ? ""
                        : arguments.toString().replace('[', '<').replace(']', '>'));
    }
}
