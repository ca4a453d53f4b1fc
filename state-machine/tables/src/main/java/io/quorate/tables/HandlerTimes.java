package io.quorate.tables;

import io.quorate.statemachine.app.RequestObserver;
import io.quorate.statemachine.app.RequestObserver.Source;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.EncodedCall;
import io.quorate.tables.wire.RefusalText;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.TracedQuery;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Times the calls of handlers for a node's metrics. Without an observer, as in the test kit, it reads no clock. Thread-safe. */
final class HandlerTimes {
    private static final String WITHOUT_CODE = "refused";

    /** A batch may have thousands of messages, so an untraced one that succeeds is reported only if its handler has taken this long. */
    private static final long NOTABLE_NANOS = 1_000_000;

    private volatile Optional<RequestObserver> observer = Optional.empty();

    void reportTo(RequestObserver added) {
        observer = Optional.of(added);
    }

    /** @param context empty for a query, whose stages the replica times itself */
    Bytes run(Handler<?, ?> handler, Source source, Optional<CommandContext> context, Supplier<Bytes> call) {
        Optional<RequestObserver> listening = observer;
        if (listening.isEmpty()) {
            return call.get();
        }
        long began = System.nanoTime();
        CallTag tag =
                context.isEmpty() ? CallTag.NONE : context.get().entry.record().tag();
        listening.get().entered(tag, began);
        Optional<String> code = Optional.of(Refusal.HANDLER_FAILED);
        try {
            Bytes result = call.get();
            code = Optional.empty();
            return result;
        } catch (Refusal refusal) {
            code = Optional.of(refusal.code().orElse(WITHOUT_CODE));
            throw refusal;
        } finally {
            long ended = System.nanoTime();
            String name = handler.type().getSimpleName();
            listening.get().handled(name, source, ended - began, code);
            if (source != Source.MESSAGE) {
                listening.get().left(tag, ended);
            } else if (context.get().trace.isPresent() || code.isPresent() || ended - began >= NOTABLE_NANOS) {
                listening.get().ran(tag, context.get().messageRun(name, began, ended, code));
            }
        }
    }

    void delivered(Handler<?, ?> handler, long ageMillis) {
        observer.ifPresent(listening -> listening.finished(
                handler.type().getSimpleName(), Source.MESSAGE, TimeUnit.MILLISECONDS.toNanos(Math.max(0, ageMillis))));
    }

    /** The answer to a watch's read begins as a refusal does. */
    static Optional<String> codeOf(Bytes query, Bytes answer) {
        return QueryAnswers.refusalIn(answer)
                .filter(_ -> TracedQuery.decode(CallerQuery.anonymous(query)).isEmpty())
                .map(text -> RefusalText.decode(text.utf8()).code().orElse(WITHOUT_CODE));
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
