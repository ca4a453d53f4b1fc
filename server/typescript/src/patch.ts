/** The part of RFC 6902 that nodes send. */
export type Patch = { op: "add" | "remove" | "replace"; path: string; value?: unknown }[];

/**
 * Changes a document in place and returns it, or throws if the patch does not fit. The keys of a map are users' data,
 * so `__proto__` and `constructor` must work like any other key. The common libraries refuse or misread them.
 */
export function applyPatch(document: unknown, patch: Patch): unknown {
  const root = { "": document };
  for (const { op, path, value } of patch) {
    const keys = path.split("/").map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"));
    const key = keys.pop() ?? "";
    const parent = keys.reduce<unknown>((node, step) => (has(node, step) ? node[step] : undefined), root);
    const fits = op === "add" ? isObject(parent) : (op === "remove" || op === "replace") && has(parent, key);
    if (!fits) throw new Error(`cannot ${op} ${path}`);
    if (Array.isArray(parent)) {
      const index = key === "-" ? parent.length : Number(key);
      if (!(index >= 0 && index <= parent.length)) throw new Error(`cannot ${op} ${path}`);
      parent.splice(index, op === "add" ? 0 : 1, ...(op === "remove" ? [] : [value]));
    } else if (op === "remove") {
      Reflect.deleteProperty(parent as object, key);
    } else {
      Object.defineProperty(parent, key, { value, enumerable: true, writable: true, configurable: true });
    }
  }
  return root[""];
}

function isObject(node: unknown): node is Record<string, unknown> {
  return typeof node === "object" && node !== null;
}

function has(node: unknown, key: string): node is Record<string, unknown> {
  return isObject(node) && Object.hasOwn(node, key);
}
