package com.example.trending;

import io.quorate.server.QuorateServer;
import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ReadUnavailableException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves requests on any node; the node's client finds the leader. */
@RestController
final class PageController {

    private final ShardClient pages;

    PageController(QuorateServer quorate) {
        pages = quorate.node().client().shard(Trending.SHARD);
    }

    @PostMapping("/pages/{page}")
    long view(@PathVariable String page) {
        return TypedShard.of(pages, Trending.COMMANDS, Trending.NUMBERS)
                .appendAndWait(new Trending.Command(Trending.Action.VIEW, page));
    }

    @GetMapping("/pages/{page}")
    long score(@PathVariable String page) {
        return TypedShard.of(pages, Codec.UTF8, Trending.NUMBERS).queryAndWait(page);
    }

    @ExceptionHandler
    ProblemDetail noResult(TypedShard.NoResultException e) {
        boolean refused = e.outcome() instanceof AppendOutcome.Committed done
                && done.result().refused();
        return ProblemDetail.forStatusAndDetail(
                refused ? HttpStatus.BAD_REQUEST : HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
    }

    @ExceptionHandler
    ProblemDetail unavailable(ReadUnavailableException e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
    }
}
