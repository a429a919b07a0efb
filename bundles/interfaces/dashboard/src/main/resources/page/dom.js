// A minimal virtual DOM. Strings always become text nodes, so user data is never parsed as HTML.

const SVG_NAMESPACE = 'http://www.w3.org/2000/svg';

/** Creates a virtual element: h('a', { href: '/', class: 'x', onclick: f }, 'text', another, [more]). */
export function h(tag, props, ...children) {
  return { tag, props: props ?? {}, children };
}

/** Updates the children of a DOM element to match the given virtual children. */
export function render(parent, ...children) {
  patch(parent, flatten(children, []), parent.namespaceURI);
}

function flatten(children, result) {
  for (const child of children) {
    if (Array.isArray(child)) {
      flatten(child, result);
    } else if (child !== null && child !== undefined && child !== false && child !== '') {
      result.push(child.tag ? child : String(child));
    }
  }
  return result;
}

function patch(parent, items, namespace) {
  const keys = new Set();
  for (const item of items) {
    if (item.props?.key !== undefined) keys.add(item.props.key);
  }
  const keyed = new Map();
  for (let node = parent.firstChild; node; ) {
    const next = node.nextSibling;
    if (node.key !== undefined) {
      // Remove obsolete nodes first, so that the others need not move: a moved node loses the focus.
      if (keys.has(node.key)) keyed.set(node.key, node);
      else remove(node);
    }
    node = next;
  }
  let cursor = parent.firstChild;
  for (const item of items) {
    if (typeof item === 'string') {
      if (cursor?.nodeType === Node.TEXT_NODE) {
        if (cursor.data !== item) cursor.data = item;
        cursor = cursor.nextSibling;
      } else {
        parent.insertBefore(document.createTextNode(item), cursor);
      }
      continue;
    }
    const { key } = item.props;
    const existing = key === undefined ? cursor : keyed.get(key);
    const reusable = existing && existing.key === key && existing.vnode?.tag === item.tag;
    const node = reusable ? existing : create(item, namespace);
    if (node === cursor) cursor = cursor.nextSibling;
    else parent.insertBefore(node, cursor);
    update(node, item);
  }
  while (cursor) {
    const next = cursor.nextSibling;
    remove(cursor);
    cursor = next;
  }
}

function create(item, namespace) {
  const elementNamespace = item.tag === 'svg' ? SVG_NAMESPACE : namespace;
  const node = elementNamespace === SVG_NAMESPACE ? document.createElementNS(SVG_NAMESPACE, item.tag) : document.createElement(item.tag);
  node.key = item.props.key;
  return node;
}

function update(node, item) {
  const oldProps = node.vnode?.props ?? {};
  for (const name of Object.keys(oldProps)) {
    if (!(name in item.props)) setProp(node, name, undefined);
  }
  for (const [name, value] of Object.entries(item.props)) {
    if (value !== oldProps[name]) setProp(node, name, value);
  }
  const isNew = !node.vnode;
  node.vnode = item;
  // A mount function manages the element's children itself, and returns a cleanup function. An update function gets each new state.
  if (item.props.mount) {
    if (isNew) node.unmount = item.props.mount(node);
    item.props.update?.(node);
  } else {
    patch(node, flatten(item.children, []), node.namespaceURI);
  }
}

function setProp(node, name, value) {
  if (name === 'key' || name === 'mount' || name === 'update') return;
  // The result of a handler is dropped, because false would cancel the event.
  if (name.startsWith('on')) node[name] = value ? event => void value(event) : null;
  else if (name === 'value' || name === 'checked' || name === 'disabled') node[name] = value ?? (name === 'value' ? '' : false);
  else if (name === 'style') Object.entries(value ?? {}).forEach(([property, styleValue]) => node.style.setProperty(property, styleValue));
  else if (value === undefined || value === null || value === false) node.removeAttribute(name);
  else node.setAttribute(name, value === true ? '' : value);
}

function remove(node) {
  const mounted = node.nodeType === Node.ELEMENT_NODE ? [node, ...node.getElementsByTagName('*')] : [];
  mounted.forEach(each => each.unmount?.());
  node.remove();
}
