package io.quorate.bench.comparison.trial;

import java.util.List;

/** The loads of a service with few callers, which the ledger on tables takes beside PostgreSQL. */
public enum CallerLoad {
    JSON("JSON with idempotency keys, 64 connections", 64),
    ONE("One caller", 1);

    /** The figures of one window, or of several together. */
    public record Window(double perSecond, double p99Millis) {}

    /** The windows of one load, which are equally long. */
    public record Rounds(List<Window> rounds, Window total) {}

    private final String title;
    private final int callers;

    CallerLoad(String title, int callers) {
        this.title = title;
        this.callers = callers;
    }

    public String title() {
        return title;
    }

    int callers() {
        return callers;
    }
}
