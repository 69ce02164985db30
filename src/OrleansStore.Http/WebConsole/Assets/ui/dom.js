// Creates elements. A string always becomes a text node, never markup.

function fill(element, classes, attributes, children) {
  element.classList.add(...classes.filter(Boolean));
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else if (name === 'style') {
      // The content security policy forbids style attributes, but not this interface.
      Object.entries(value).forEach(([property, setting]) => element.style.setProperty(property, setting));
    } else if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }

  element.append(...nodesOf(children));
  return element;
}

const nodesOf = children => children.flat(Infinity).filter(child => child !== false && child !== null && child !== undefined);

/** Creates an HTML element from a tag with classes, such as `div.card`. Children that are false, null or undefined are left out. */
export function h(selector, attributes = {}, ...children) {
  const [tag, ...classes] = selector.split('.');
  return fill(document.createElement(tag), classes, attributes, children);
}

/** As h, for an SVG element. */
export function svg(selector, attributes = {}, ...children) {
  const [tag, ...classes] = selector.split('.');
  return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), classes, attributes, children);
}

const labelOf = element => `${element.tagName} ${element.getAttribute('aria-label') ?? element.textContent}`;

/** Replaces the children of an element that is refreshed. The keyboard focus stays, and nothing happens if they look the same. */
export function update(container, ...children) {
  const fresh = container.cloneNode(false);
  fresh.append(...nodesOf(children));
  if (fresh.isEqualNode(container)) {
    return;
  }

  const focused = container.contains(document.activeElement) ? labelOf(document.activeElement) : null;
  container.replaceChildren(...fresh.childNodes);
  if (focused) {
    [...container.querySelectorAll('a, button, [tabindex]')].find(element => labelOf(element) === focused)?.focus({ preventScroll: true });
  }
}
