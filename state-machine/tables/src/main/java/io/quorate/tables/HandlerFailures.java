package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.app.Timers;
import io.quorate.wal.log.Bytes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.Function;

/**
 * Turns the exception of one call of a handler into a refusal. A failure of the store happens on one replica only, so it must halt that
 * replica whatever its class is, and even if the handler has wrapped or swallowed it. The handler therefore gets a proxy of the transaction,
 * which notes what the store throws.
 */
final class HandlerFailures {
    private static final int MAX_CAUSES = 32;

    private Optional<RuntimeException> ofStore = Optional.empty();
    private Optional<RuntimeException> ofVisitor = Optional.empty();

    private HandlerFailures() {}

    /** @throws Refusal if the handler has refused or failed */
    static Bytes contain(String request, StateTransaction transaction, Function<StateTransaction, Bytes> handler) {
        HandlerFailures failures = new HandlerFailures();
        Bytes result;
        try {
            result = handler.apply(failures.watched(StateTransaction.class, transaction));
        } catch (RuntimeException e) {
            failures.checkStore();
            if (e instanceof Refusal || mustHalt(e)) {
                throw e;
            }
            transaction.reportFailure(e);
            // An exception's message may differ between JVMs, and a result must not.
            throw new Refusal(
                    Refusal.HANDLER_FAILED,
                    "the handler of " + request + " threw " + e.getClass().getName());
        }
        failures.checkStore();
        return result;
    }

    private void checkStore() {
        if (ofStore.isPresent()) {
            throw new MustHaltException("the store has failed: " + ofStore.get(), ofStore.get());
        }
    }

    private static boolean mustHalt(RuntimeException failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (cause instanceof MustHaltException || cause instanceof Error) {
                return true;
            }
        }
        return false;
    }

    private <T> T watched(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            for (int i = 0; args != null && i < args.length; i++) {
                if (args[i] instanceof StateView.Visitor visitor) {
                    args[i] = watched(visitor);
                }
            }
            try {
                Object result = method.invoke(target, args);
                return method.getReturnType() == Timers.class ? watched(Timers.class, (Timers) result) : result;
            } catch (InvocationTargetException e) {
                if (e.getCause() instanceof RuntimeException failure && !ofVisitor.equals(Optional.of(failure))) {
                    ofStore = ofStore.or(() -> Optional.of(failure));
                }
                throw e.getCause();
            }
        }));
    }

    /** A visitor is the handler's code, whose exceptions only pass through the store. */
    private StateView.Visitor watched(StateView.Visitor visitor) {
        return (key, value) -> {
            try {
                return visitor.visit(key, value);
            } catch (RuntimeException e) {
                ofVisitor = Optional.of(e);
                throw e;
            }
        };
    }
}
