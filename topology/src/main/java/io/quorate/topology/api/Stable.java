package io.quorate.topology.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a top-level type that the manual shows, or that a documented method needs. The mark covers its nested types and members, except
 * those that are {@link Internal}. A type without it is internal: any release may change, move or remove it.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
public @interface Stable {}
