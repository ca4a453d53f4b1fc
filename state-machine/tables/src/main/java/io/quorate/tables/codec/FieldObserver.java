package io.quorate.tables.codec;

/** Hears of the fields of each record that a {@link TupleReader} reads, also of nested ones. */
public interface FieldObserver {
    /** The input ends before this field. The version is the one that has added it, or 0. */
    default void omitted(Class<?> record, String field, int since) {}

    /** The input has this field, and it is empty or zero. Its position counts from 0. */
    default void zero(Class<?> record, String field, int position, int since) {}

    /** The input has another value than zero for this field. */
    default void filled(Class<?> record, String field) {}
}
