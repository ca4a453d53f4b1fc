package io.quorate.tests;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;

/** Conditions for {@code noClasses()}. ArchUnit's own are slow, because they also write a description of each access that is allowed. */
final class Accesses {
    private Accesses() {}

    /** Is satisfied by each access to a field, method or constructor that matches. */
    static ArchCondition<JavaClass> where(DescribedPredicate<? super JavaAccess<?>> matches) {
        return new ArchCondition<>("have an access that " + matches.getDescription()) {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                type.getAccessesFromSelf().stream()
                        .filter(matches)
                        .forEach(access -> events.add(SimpleConditionEvent.satisfied(access, access.getDescription())));
            }
        };
    }
}
