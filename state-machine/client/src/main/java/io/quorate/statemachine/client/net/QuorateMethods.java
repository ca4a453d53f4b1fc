package io.quorate.statemachine.client.net;

import io.quorate.statemachine.client.wire.WireMessage;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/** The methods that a node serves. The names are part of the protocol. */
public final class QuorateMethods {
    public static final String CLIENT_SERVICE = "quorate.v1.Client";
    public static final String ADMIN_SERVICE = "quorate.v1.Admin";
    public static final String SHIP_SERVICE = "quorate.v1.Ship";
    public static final String CHUNK_SERVICE = "quorate.v1.Chunks";

    /** The one stream of a client: requests up, answers down. */
    public static final MethodDescriptor<WireMessage, WireMessage> STREAM =
            method(CLIENT_SERVICE, "Stream", MethodDescriptor.MethodType.BIDI_STREAMING);

    /** An administrative operation. */
    public static final MethodDescriptor<WireMessage, WireMessage> ADMIN =
            method(ADMIN_SERVICE, "Call", MethodDescriptor.MethodType.UNARY);

    /** From a primary to its standby: what is shipped, each message answered by one, in order. */
    public static final MethodDescriptor<WireMessage, WireMessage> SHIP =
            method(SHIP_SERVICE, "Stream", MethodDescriptor.MethodType.BIDI_STREAMING);

    /** Something done with chunks of striped objects. */
    public static final MethodDescriptor<WireMessage, WireMessage> CHUNKS =
            method(CHUNK_SERVICE, "Call", MethodDescriptor.MethodType.UNARY);

    private QuorateMethods() {}

    private static MethodDescriptor<WireMessage, WireMessage> method(
            String service, String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.<WireMessage, WireMessage>newBuilder()
                .setType(type)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(service, name))
                .setRequestMarshaller(WireMarshaller.INSTANCE)
                .setResponseMarshaller(WireMarshaller.INSTANCE)
                .build();
    }
}
