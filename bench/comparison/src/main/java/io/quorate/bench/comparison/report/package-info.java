/** The tables, pages and plots of the comparisons. */
package io.quorate.bench.comparison.report;
