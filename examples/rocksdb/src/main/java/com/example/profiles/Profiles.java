package com.example.profiles;

import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import java.nio.file.Path;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Gives each replica a RocksDB database of profiles. */
public final class Profiles implements StatefulApplication {
    @Override
    public String name() {
        return "profiles";
    }

    @Override
    public OwnState open(ShardId shard, Path directory) throws RocksDBException {
        RocksDB.loadLibrary();
        return new ProfileStore(directory);
    }

    /** A RocksDB checkpoint makes hard links to these files. A save fails if it links any that is not named here. */
    @Override
    public boolean isImmutable(String file) {
        return file.endsWith(".sst") || file.endsWith(".blob") || file.startsWith(ProfileStore.DATABASE + "/OPTIONS-");
    }
}
