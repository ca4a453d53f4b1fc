package io.quorate.server.net;

import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;

/** Explains a failure to bind a port in terms of the setting that names it. */
public final class PortBinding {
    /** Starts something that binds a port. */
    public interface Listener<T> {
        T start() throws IOException;
    }

    private PortBinding() {}

    /**
     * Starts a listener.
     *
     * @param setting the name of the setting that holds the address
     * @param purpose completes the words "cannot ... at ADDRESS"
     * @throws PortInUseException if the port is taken
     */
    public static <T> T start(String setting, String purpose, ListenAddress address, Listener<T> listener)
            throws IOException {
        try {
            return listener.start();
        } catch (IOException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                String message = String.valueOf(cause.getMessage());
                if (message.contains("assign requested address")) {
                    throw new IOException(
                            "cannot " + purpose + " at " + address + ", which '" + setting
                                    + "' names: it is not an address of this machine",
                            e);
                }
                if (cause instanceof BindException && message.contains("Permission denied")) {
                    throw new IOException(
                            "cannot " + purpose + " at " + address + ", which '" + setting
                                    + "' names: this user may not bind that port",
                            e);
                }
                boolean taken = cause instanceof BindException || message.contains("Address already in use");
                if (taken) {
                    throw new PortInUseException(setting, purpose, address, e);
                }
            }
            throw e;
        }
    }

    /** Fails as {@link #start} would, and leaves the port free. */
    public static void check(String setting, String purpose, ListenAddress address) throws IOException {
        start(setting, purpose, address, () -> {
            try (ServerSocket socket = new ServerSocket()) {
                socket.setReuseAddress(true);
                socket.bind(address.resolve());
                return socket.getLocalPort();
            }
        });
    }
}
