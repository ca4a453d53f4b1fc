package io.quorate.failover.backup;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.node.ops.ModuleContext;

/** Serves the {@link PlaceOps}. */
final class PlaceService {
    private PlaceService() {}

    static void serve(ModuleContext node, NodePlaces places) {
        node.serve(PlaceOps.ALLOWS, request -> places.use(request.place(), silent(), place -> EMPTY));
        node.serve(
                PlaceOps.MARK,
                request -> places.use(request.place(), silent(), place -> {
                    if (request.present()) {
                        place.mark(BackupPlace.Purpose.OPERATION, request.id(), node.cluster());
                    } else {
                        place.unmark(request.id());
                    }
                    return EMPTY;
                }));
        node.serve(
                PlaceOps.CHECK,
                request -> places.use(request.place(), silent(), place -> {
                    BackupProcedure.requireMarker(place, request.id());
                    place.checkWritable();
                    return EMPTY;
                }));
        node.serve(
                PlaceOps.FIND,
                request -> places.use(
                        request.place(),
                        silent(),
                        place -> PlaceOps.Found.of(place.open(request.number()), request.shards())));
        node.serve(PlaceOps.DELETE, request -> {
            BackupReport report = silent();
            return places.use(request.place(), report, place -> {
                // A node's key and credentials serve only its own cluster.
                PlaceOwner.of(place.root()).ifPresent(owner -> PlaceOwner.require(place.root(), owner, node.cluster()));
                BackupDeletion.run(place, request.numbers(), request.force(), report, System.currentTimeMillis());
                return new PlaceOps.Deleted(report.warnings());
            });
        });
        node.serve(
                PlaceOps.LIST,
                request -> places.use(
                        request.place(),
                        silent(),
                        place -> PlaceOps.Listing.of(place.inspect(System.currentTimeMillis()))));
    }

    static BackupReport silent() {
        return new BackupReport(BackupListener.NONE);
    }
}
