/** The ledger, which is the standard load of the benchmarks. Every daemon can host it. API: internal. */
package io.quorate.cli.ledger;
