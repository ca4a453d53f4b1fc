package io.quorate.cli.command.support;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.raft.TlsFiles;
import java.util.Optional;

/** What a command presents to one cluster. */
record Credentials(Optional<TlsFiles> tls, Optional<AccessToken> token) {}
