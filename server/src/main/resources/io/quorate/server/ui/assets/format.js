// Numbers, times and sentences as the page writes them.

export const number = new Intl.NumberFormat("en").format;

/** Orders n2 before n10. */
export const compareNames = new Intl.Collator("en", { numeric: true }).compare;

/** Formats milliseconds since 1970 in the browser's time zone, and names that zone. */
export const time = new Intl.DateTimeFormat("en", {
  month: "short",
  day: "numeric",
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
  hourCycle: "h23",
  timeZoneName: "short",
}).format;

/**
 * @param {number} amount
 * @param {string} singular
 */
export function count(amount, singular, plural = `${singular}s`) {
  return `${number(amount)} ${amount === 1 ? singular : plural}`;
}

/** @param {number} entries */
export function lagText(entries) {
  return entries === 0 ? "no lag" : `${count(entries, "entry", "entries")} behind`;
}

/** @param {number} millis */
export function duration(millis) {
  if (millis < 1_000) return `${millis} ms`;
  if (millis < 120_000) return `${Math.round(millis / 1_000)} s`;
  if (millis < 7_200_000) return `${Math.round(millis / 60_000)} min`;
  return `${number(Math.round(millis / 3_600_000))} h`;
}

/** @param {number} size */
export function bytes(size) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, size)) / 10));
  return `${(size / 1024 ** power).toFixed(power ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** @param {string} constant such as "no_quorum", which becomes "No quorum" */
export function label(constant) {
  return constant.charAt(0).toUpperCase() + constant.slice(1).toLowerCase().replaceAll("_", " ");
}
