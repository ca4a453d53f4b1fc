package io.quorate.tests.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Skips a test unless the {@link SuiteEngine} is Raft. It is for tests of Ratis' own files, messages and threads, and of witnesses, never
 * for a guarantee that every engine owes.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SuiteEngine.class)
public @interface RaftOnly {
    /** Returns what ties the test to Raft. */
    String value();
}
