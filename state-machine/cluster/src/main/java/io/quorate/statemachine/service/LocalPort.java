package io.quorate.statemachine.service;

import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.client.wire.AdminCall;
import io.quorate.statemachine.client.wire.AdminReply;

/**
 * The services of a node's port, as that node calls them itself. A backup or a restore moves a whole state, which gRPC would copy several
 * times.
 *
 * @param self the node's own identity, which has the role node
 */
public record LocalPort(Caller self, AdminHandler admin, ShipService standbys) {
    /** Runs an operation in the calling thread, with the checks, the audit and the errors of a call over the network. */
    public AdminReply call(AdminCall request) {
        return AdminService.reply(request, () -> admin.callAs(self, request.operation(), request.json()))
                .join();
    }
}
