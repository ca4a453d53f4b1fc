package io.quorate.tables;

import io.quorate.statemachine.app.RequestObserver;
import io.quorate.statemachine.app.RequestObserver.Source;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.EncodedCall;
import io.quorate.tables.wire.Reserved;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Times the calls of handlers for a node's metrics. Without an observer, as in the test kit, it reads no clock. Thread-safe. */
final class HandlerTimes {
    private static final String WITHOUT_CODE = "refused";

    private volatile Optional<RequestObserver> observer = Optional.empty();

    void reportTo(RequestObserver added) {
        observer = Optional.of(added);
    }

    Bytes run(Handler<?, ?> handler, Source source, Supplier<Bytes> call) {
        Optional<RequestObserver> listening = observer;
        if (listening.isEmpty()) {
            return call.get();
        }
        long began = System.nanoTime();
        Optional<String> code = Optional.of(Refusal.HANDLER_FAILED);
        try {
            Bytes result = call.get();
            code = Optional.empty();
            return result;
        } catch (Refusal refusal) {
            code = Optional.of(refusal.code().orElse(WITHOUT_CODE));
            throw refusal;
        } finally {
            listening.get().handled(handler.type().getSimpleName(), source, System.nanoTime() - began, code);
        }
    }

    void delivered(Handler<?, ?> handler, long ageMillis) {
        observer.ifPresent(listening -> listening.finished(
                handler.type().getSimpleName(), Source.MESSAGE, TimeUnit.MILLISECONDS.toNanos(Math.max(0, ageMillis))));
    }

    static Optional<String> nameOf(Layout layout, Bytes request) {
        try {
            Bytes plain = EncodedCall.requestIn(request);
            return plain.startsWith(Reserved.MARK)
                    ? Optional.empty()
                    : layout.findRequest(new TupleReader(plain).string())
                            .map(handler -> handler.type().getSimpleName());
        } catch (CodecException malformed) {
            return Optional.empty();
        }
    }
}
