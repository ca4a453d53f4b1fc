package io.quorate.bench.comparison.trial;

/**
 * What one server uses while it serves no request.
 *
 * @param cores CPU seconds per second
 * @param coresWithoutCompilers the same without its JIT compilers
 */
public record IdleServer(double cores, double coresWithoutCompilers, long residentBytes, long threads) {}
