package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.topology.ShardDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a shard's data that a node keeps outside of the replica. Each may be a last copy or in use, so a purge only names it. */
record StrayCopies(HostDirectory directory, ShardDescriptor shard) {

    /** Returns a sentence for each copy, with the step that removes it. */
    List<String> find() {
        List<String> copies = new ArrayList<>();
        new SetAsideDirectory(directory.root())
                .list().stream()
                        .filter(replica ->
                                replica.shard().name().equals(shard.shard().value()))
                        .forEach(replica -> copies.add("the set-aside replica " + replica.id()
                                + " stays; save what you need of it, and run 'quorate salvage discard " + replica.id()
                                + "'"));
        Path damaged = directory.damagedEngine(shard.consensus().engine());
        if (Files.exists(damaged)) {
            copies.add("the damaged log " + damaged + " stays until its replicas are repaired; see 'quorate status'");
        }
        entries(directory.undelivered(), Pattern.quote(shard.shard().value()) + "-[0-9a-f-]{36}\\.jsonl")
                .forEach(file -> copies.add("saved messages stay in " + file + "; delete that file"));
        Stream.of(
                        directory.incomingCheckpoints(),
                        directory.engine(shard.consensus().engine()).resolve("incoming"))
                .flatMap(parent -> entries(parent, shard.groupId() + ".*"))
                .filter(received -> entries(received, ".*").findAny().isPresent())
                .forEach(received -> copies.add(
                        "parts of a received checkpoint stay in " + received + " for a time; try again later"));
        return copies;
    }

    private static Stream<Path> entries(Path parent, String namePattern) {
        if (!Files.isDirectory(parent)) {
            return Stream.empty();
        }
        try (Stream<Path> all = Files.list(parent)) {
            return all.filter(entry -> entry.getFileName().toString().matches(namePattern)).sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
