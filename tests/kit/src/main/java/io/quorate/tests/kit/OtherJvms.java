package io.quorate.tests.kit;

import java.util.Optional;

/** The JVMs of a check. The second one starts only if it is needed. Not thread-safe. */
final class OtherJvms implements AutoCloseable {
    private final AnotherJvm first = new AnotherJvm(false);
    private Optional<AnotherJvm> second = Optional.empty();

    AnotherJvm first() {
        return first;
    }

    /** Returns the JVM in which all identity hash codes are equal, and in which enum constants are in the opposite order. */
    AnotherJvm withOtherHashes() {
        if (second.isEmpty()) {
            second = Optional.of(new AnotherJvm(true));
        }
        return second.get();
    }

    @Override
    public void close() {
        try {
            second.ifPresent(AnotherJvm::close);
        } finally {
            first.close();
        }
    }
}
