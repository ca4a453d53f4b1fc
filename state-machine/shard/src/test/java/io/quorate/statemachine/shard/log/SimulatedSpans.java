package io.quorate.statemachine.shard.log;

import io.quorate.wal.io.Directory;
import io.quorate.wal.io.SimulatedDisk;
import java.io.IOException;
import java.util.List;

/** The directories of a committed log on a disk that loses power. */
record SimulatedSpans(SimulatedDisk disk) implements SpanDirectories {
    @Override
    public List<String> names() {
        return disk.names();
    }

    @Override
    public boolean exists(String name) {
        return names().contains(name);
    }

    @Override
    public Directory open(String name) {
        return disk.directory(name);
    }

    @Override
    public void create(String name) throws IOException {
        disk.createDirectory(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        Directory span = open(name);
        for (String file : span.names()) {
            span.delete(file);
        }
        disk.delete(name);
        disk.sync();
    }

    @Override
    public void sync() throws IOException {
        disk.sync();
    }
}
