// A finding with its next steps, as the list of problems and the details of a shard show it.
/** @import {Finding, Step} from "./api.js" */
import { h } from "./dom.js";

/** @param {Finding} finding */
export function findingView({ message, code, steps }) {
  return h(
    "div.finding",
    {},
    h("p", {}, message),
    h("p.muted", {}, h("code", {}, code)),
    h("ol.steps", {}, ...steps.map(stepView)),
  );
}

/** @param {Step} step */
function stepView({ text, commandLine, placeholders, givesUpData }) {
  return h(
    "li",
    {},
    givesUpData && h("strong", {}, "May give up data. "),
    text && `${text} `,
    commandLine && h("code", {}, commandLine),
    placeholders && h("span.muted", {}, ` ${placeholders}`),
  );
}
