package io.quorate.cli.command.certs;

import io.quorate.cli.command.support.CommandGroup;
import picocli.CommandLine.Command;

/** The credentials of nodes and clients. */
@Command(
        name = "certs",
        description = "Issues and renews certificates, and makes access tokens.",
        footer = {"  quorate certs init tls", "  quorate certs token shop --role writer --save shop.token"},
        subcommands = {CertsInitCommand.class, CertsIssueCommand.class, CertsRenewCommand.class, CertsTokenCommand.class
        })
public final class CertsCommand extends CommandGroup {}
