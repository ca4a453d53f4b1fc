package io.quorate.statemachine.service;

import io.quorate.statemachine.client.NodeLink;
import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.client.wire.ClientRequest;
import io.quorate.statemachine.client.wire.ServerResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Connects a client to the shards of its own process. Requests and answers pass as objects, and have the same handler as those from the
 * network, so the same sessions and checks apply. There is no flow control, because the client keeps within the credit that the node's
 * welcome gives it.
 */
public final class LocalLink implements NodeLink {
    private record Served(RequestHandler handler, ResultRoom results) {}

    private final Supplier<Optional<ClientService>> service;
    private final Supplier<String> whyUnavailable;
    private final AnswerQueue queue = new AnswerQueue();

    private Listener client;
    private Optional<Served> served = Optional.empty();
    private int unanswered;
    private boolean finished;

    /** Makes a link that fails as soon as there is no service. */
    public LocalLink(Supplier<Optional<ClientService>> service, Supplier<String> whyUnavailable) {
        this.service = service;
        this.whyUnavailable = whyUnavailable;
    }

    @Override
    public void start(Listener listener) {
        client = listener;
        served = service.get().map(ClientService::served).map(shards -> {
            ResultRoom results = new ResultRoom(shards);
            StreamCaller node = new StreamCaller(Optional.empty(), true);
            return new Served(new RequestHandler(shards, results, node, this::answer), results);
        });
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(List<ClientRequest> requests) {
        if (served.isEmpty() || service.get().isEmpty()) {
            fail(Status.UNAVAILABLE.withDescription(whyUnavailable.get()));
            return;
        }
        try {
            for (ClientRequest request : requests) {
                unanswered += RequestHandler.count(request);
                served.get().handler().handle(request);
            }
        } catch (RuntimeException bug) {
            fail(Status.INTERNAL.withDescription(bug.toString()));
            throw bug;
        }
    }

    private void fail(Status status) {
        close(status.getDescription());
        client.closed(status);
    }

    /** Any thread calls this, once for each request. */
    private void answer(Answer answer) {
        if (queue.add(answer)) {
            DeferredWakeups.wake(() -> client.answered(this::takeAnswers));
        }
    }

    private List<ServerResponse> takeAnswers() {
        List<Answer> answers = new ArrayList<>();
        for (List<Answer> next = queue.takeAll(); !next.isEmpty(); next = queue.takeAll()) {
            answers.addAll(next);
        }
        long resultBytes = 0;
        for (Answer answer : answers) {
            resultBytes += answer instanceof Answer.Found found ? found.bytes() : 0;
        }
        if (resultBytes > 0 && served.isPresent()) {
            served.get().results().giveBack(resultBytes);
        }
        unanswered -= answers.size();
        closeIfDone();
        return AnswerRuns.fold(answers);
    }

    @Override
    public void finish() {
        finished = true;
        served.ifPresent(open -> open.handler().endWaits());
        closeIfDone();
    }

    private void closeIfDone() {
        if (finished && unanswered == 0) {
            client.closed(Status.OK);
        }
    }

    @Override
    public void close(String cause) {
        served.ifPresent(open -> {
            open.results().close();
            open.handler().endWaits();
        });
        served = Optional.empty();
    }
}
