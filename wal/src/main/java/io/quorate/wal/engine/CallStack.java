package io.quorate.wal.engine;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where a thread was at one moment.
 *
 * @param frames the innermost first; empty if they are unknown
 * @param timedWait whether the thread was in a wait that has a timeout
 */
record CallStack(List<StackTraceElement> frames, boolean timedWait) {
    static final CallStack UNKNOWN = new CallStack(List.of(), false);

    private static final String QUORATE = "io.quorate.";
    private static final List<String> JDK = List.of("java.", "javax.", "jdk.", "sun.", "com.sun.");
    private static final List<String> NODE = List.of(QUORATE, "org.apache.ratis.", "org.rocksdb.");
    private static final List<String> LOGGING =
            List.of("org.slf4j.", "ch.qos.logback.", "org.apache.logging.", "org.apache.log4j.", "java.util.logging.");

    private static boolean isIn(StackTraceElement frame, List<String> packages) {
        return packages.stream().anyMatch(frame.getClassName()::startsWith);
    }

    /** Also leaves out the classes that the JVM generates for lambdas. */
    private Stream<StackTraceElement> outsideJdk() {
        return frames.stream()
                .filter(frame -> !isIn(frame, JDK) && !frame.getClassName().contains("$$Lambda"));
    }

    boolean isInLogCall() {
        return frames.stream().anyMatch(frame -> isIn(frame, LOGGING));
    }

    /** Returns true if the innermost code, apart from the JDK's, is not the node's. */
    boolean isInOutsideCode() {
        return outsideJdk().findFirst().filter(frame -> !isIn(frame, NODE)).isPresent();
    }

    /** Names the innermost frame outside the JDK, what it called, and the method through which Quorate entered that code. */
    String describe() {
        Optional<StackTraceElement> innermost = outsideJdk().findFirst();
        if (innermost.isEmpty()) {
            return frames.isEmpty() ? "an unknown place" : text(frames.get(0));
        }
        StackTraceElement culprit = innermost.get();
        int depth = frames.indexOf(culprit);
        String callee = depth == 0 ? "" : ", in " + method(frames.get(depth - 1));
        String entry = outsideJdk()
                .takeWhile(frame -> !frame.getClassName().startsWith(QUORATE))
                .reduce((inner, outer) -> outer)
                .filter(frame -> !frame.equals(culprit))
                .map(frame -> ", called from " + text(frame))
                .orElse("");
        return text(culprit) + callee + entry;
    }

    private static String method(StackTraceElement frame) {
        return frame.getClassName() + "." + frame.getMethodName();
    }

    private static String text(StackTraceElement frame) {
        boolean hasLine = frame.getFileName() != null && frame.getLineNumber() > 0;
        return method(frame) + (hasLine ? "(" + frame.getFileName() + ":" + frame.getLineNumber() + ")" : "");
    }
}
