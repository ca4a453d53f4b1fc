package io.quorate.cli.command.raid;

import io.quorate.cli.command.support.Amount;
import io.quorate.wal.stripe.store.StripedStore;
import java.util.Map;
import picocli.CommandLine.Command;

/** Frees room. */
@Command(
        name = "collect",
        description = {
            "Removes chunks that no striped file needs: of removed and converted files, of nodes that were replaced, and of writers that died.",
            "",
            "A file that is being written is left alone for a day."
        },
        footer = "  quorate raid collect orders")
final class RaidCollect extends OnObjects implements Runnable {
    @Override
    public void run() {
        long freed = objects(StripedStore::collect);
        output().print(Map.of("freedBytes", freed), "freed " + Amount.size(freed));
    }
}
