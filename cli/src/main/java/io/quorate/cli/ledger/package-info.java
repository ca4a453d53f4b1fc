/** The ledger, which is the standard load of the benchmarks. Every daemon can host it. */
package io.quorate.cli.ledger;
