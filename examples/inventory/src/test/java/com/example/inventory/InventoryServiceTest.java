package com.example.inventory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the service on a real node. */
class InventoryServiceTest {
    private InventoryService service;

    @BeforeEach
    void chooseFreePorts(@TempDir Path directory) throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        try (ServerSocket node = new ServerSocket(0, 1, loopback);
                ServerSocket http = new ServerSocket(0, 1, loopback)) {
            String address = "127.0.0.1:" + node.getLocalPort();
            service = new InventoryService(
                    "e1", address, "127.0.0.1:" + http.getLocalPort(), directory, List.of(address));
        }
    }

    @Test
    void stockStaysWithinItsLimits() throws IOException {
        assertEquals(
                List.of("5", "refused: only 5 in stock", "refused: the stock would exceed 1000000000", "0"),
                run("add 5 apples d1", "take 6 apples o1", "add 999999999 apples d2", "take 5 apples o1"));
    }

    @Test
    void aMovementIsBookedOnceEvenAcrossARestart() throws IOException {
        assertEquals(List.of("5", "3"), run("add 5 apples d1", "take 2 apples o1"));
        assertEquals(
                List.of("3", "refused: the id is taken by 'take 2 apples o1'", "3"),
                run("take 2 apples o1", "take 1 apples o1", "count apples"));
    }

    private List<String> run(String... requests) throws IOException {
        List<String> replies = new ArrayList<>();
        service.serve(Stream.of(requests), replies::add);
        return replies;
    }
}
