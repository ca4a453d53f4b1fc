// The backups that the schedule keeps.
/** @import {Backups, KeptBackup} from "./api.js" */
import { h } from "./dom.js";
import { bytes, duration, number, time } from "./format.js";
import { badge, empty, foldedList, section } from "./widgets.js";

/** @param {Backups | undefined} answer */
export function backupsSection(answer) {
  const { schedule, backups = [] } = answer ?? {};
  return section(
    "backups",
    "Backups",
    [],
    !answer && empty("The metadata leader has not reported the backup schedule."),
    answer &&
      !schedule &&
      empty("The cluster has no backup schedule. To set one, run", "quorate backup schedule PLACE"),
    schedule &&
      h(
        "p.muted",
        {},
        `To ${schedule.place} every ${duration(schedule.everyMillis)}, keeping ${number(schedule.keep)}`,
      ),
    schedule && foldedList("backups", [...backups].reverse(), backupItem),
  );
}

/** @param {string} moment */
function since(moment) {
  return duration(Math.max(1_000, Date.now() - Date.parse(moment)));
}

/** @param {KeptBackup} backup */
function conditionOf({ damage, complete, verified }) {
  if (damage) return badge("damaged", "bad");
  if (!complete) return badge("incomplete", "warn");
  return verified ? badge("verified", "ok") : badge("unverified", "unknown");
}

/** @param {KeptBackup} backup */
function backupItem(backup) {
  const { started, verified, damage, inUse, lastCopyOf } = backup;
  const check = verified ? `verified ${since(verified)} ago` : "not verified";
  return h(
    "li",
    { key: backup.number },
    h("p.row", {}, h("strong.grow", {}, `Backup ${backup.number}`), conditionOf(backup)),
    h(
      "p.muted",
      {},
      h("time", { datetime: started }, time(Date.parse(started))),
      ` · ${since(started)} old · ${check} · ${bytes(backup.bytes)}${inUse ? " · in use" : ""}`,
    ),
    damage && h("p", {}, damage),
    lastCopyOf.length > 0 && h("p", {}, `It may be the last copy of writes to ${lastCopyOf.join(", ")}.`),
  );
}
