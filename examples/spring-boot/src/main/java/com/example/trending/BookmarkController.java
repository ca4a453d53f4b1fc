package com.example.trending;

import io.quorate.statemachine.access.User;
import io.quorate.tables.Page;
import io.quorate.tables.Refusal;
import io.quorate.tables.TableClient;
import java.util.Optional;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * Calls the tables for a user. It believes a header, so only a proxy that signs users in and sets that header may reach this service. With
 * Spring Security, take the name from the {@code Principal} instead.
 */
@RestController
final class BookmarkController {

    private static final String ISSUER = "login";
    private static final String USER = "X-Forwarded-User";

    private final TableClient bookmarks;

    BookmarkController(TableClient bookmarks) {
        this.bookmarks = bookmarks;
    }

    @PutMapping("/bookmarks/{page}")
    Bookmarks.Bookmark mark(@RequestHeader(USER) String subject, @PathVariable String page) {
        User user = User.of(ISSUER, subject);
        return bookmarks.as(user).call(new Bookmarks.Mark(user.name(), page));
    }

    @GetMapping("/bookmarks")
    Page<Bookmarks.Bookmark> list(@RequestHeader(USER) String subject, @RequestParam Optional<String> after) {
        User user = User.of(ISSUER, subject);
        return bookmarks.as(user).call(new Bookmarks.MarksOf(user.name(), after));
    }

    @ExceptionHandler
    ProblemDetail refused(Refusal e) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, e.getMessage());
    }
}
