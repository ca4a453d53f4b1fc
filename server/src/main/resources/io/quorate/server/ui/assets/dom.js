// Views describe elements as data, and render() changes only what differs, so focus, selection and input survive.
// A string always becomes a text node or an attribute's value; nothing is parsed as HTML.

/** @typedef {Record<string, string | number | boolean | undefined | ((event: Event) => void)>} Props */
/** @typedef {{tag: string, props: Props, children: Child[]}} View */
/** @typedef {View | string | false | null | undefined} Child */

/** @type {WeakMap<Node, {key: string, props: Props}>} */
const rendered = new WeakMap();

/**
 * Describes an element. The prop `key` identifies it among its siblings; without one, its position does.
 * @param {string} selector a tag and its classes, such as "p.muted"
 * @param {Props} props attributes, and handlers such as `onclick`
 * @param {...Child} children
 * @returns {View}
 */
export function h(selector, props = {}, ...children) {
  const [tag = "div", ...classes] = selector.split(".");
  return { tag, props: { class: classes.join(" ") || undefined, ...props }, children };
}

/**
 * Makes an element's children match the views. If the focused element goes, its section takes the focus.
 * @param {Element} parent
 * @param {Child[]} views
 */
export function render(parent, views) {
  const focused = document.activeElement;
  const section = focused?.closest("section");
  patchChildren(parent, views, [document.getSelection()?.anchorNode ?? null, focused]);
  if (focused instanceof HTMLElement && focused !== document.activeElement) {
    (focused.isConnected ? focused : section)?.focus({ preventScroll: true });
  }
}

/**
 * @param {Element} parent
 * @param {Child[]} views
 * @param {(Node | null)[]} inUse nodes that would lose their selection or focus if they were moved
 */
function patchChildren(parent, views, inUse) {
  const old = new Map([...parent.childNodes].map((node) => [rendered.get(node)?.key ?? node, node]));
  const nodes = views.flatMap((view, position) => {
    if (!view) return [];
    const key = JSON.stringify(typeof view === "string" ? position : [view.tag, view.props.key ?? position]);
    const node = old.get(key) ?? create(view);
    old.delete(key);
    if (typeof view === "string") {
      const text = visible(view);
      if (node.nodeValue !== text) node.nodeValue = text;
    } else if (node instanceof Element) {
      patchChildren(node, view.children, inUse);
      patchProps(node, view.props);
    }
    rendered.set(node, { key, props: typeof view === "string" ? {} : view.props });
    return [node];
  });
  for (const node of old.values()) node.remove();

  const pinned = inUse.map((used) => nodes.find((node) => node.contains(used))).find(Boolean);
  let next = parent.firstChild;
  for (const node of nodes) {
    if (node === next || node === pinned) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

/** @param {View | string} view */
function create(view) {
  if (typeof view === "string") return document.createTextNode("");
  return view.tag === "svg" || view.tag === "path"
    ? document.createElementNS("http://www.w3.org/2000/svg", view.tag)
    : document.createElement(view.tag);
}

/**
 * @param {Element} element
 * @param {Props} props
 */
function patchProps(element, props) {
  const before = rendered.get(element)?.props ?? {};
  for (const name of Object.keys({ ...before, ...props })) {
    const value = props[name];
    if (name.startsWith("on") || (name === "value" && element.matches("input, select"))) {
      if (Reflect.get(element, name) !== value) Reflect.set(element, name, value ?? null);
    } else if (name !== "key" && value !== before[name]) {
      if (value === undefined || (value === false && !name.startsWith("aria-"))) element.removeAttribute(name);
      else element.setAttribute(name, String(value));
    }
  }
}

/**
 * Spells out control characters, which could hide text or reverse the sentence around it.
 * @param {string} text
 */
function visible(text) {
  return text.replace(
    /(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu,
    (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/**
 * Returns a handler that passes on the value of an input or select element.
 * @param {(value: string) => void} consume
 * @returns {(event: Event) => void}
 */
export function withValue(consume) {
  return ({ target }) => {
    if (target instanceof HTMLInputElement || target instanceof HTMLSelectElement) consume(target.value);
  };
}

/** @param {string} id */
export function byId(id) {
  const element = document.getElementById(id);
  if (!element) throw new Error(`the page has no element #${id}`);
  return element;
}
