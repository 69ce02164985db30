// The colour theme: system, light or dark. early.js applies the stored choice before the first paint.

const THEMES = ['system', 'light', 'dark'];
const root = document.documentElement;
const events = new EventTarget();

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => events.dispatchEvent(new Event('change')));

export const currentTheme = () => root.dataset.theme;

export const onThemeChange = (listener, signal) => events.addEventListener('change', listener, { signal });

export function nextTheme() {
  root.dataset.theme = THEMES[(THEMES.indexOf(root.dataset.theme) + 1) % THEMES.length];
  events.dispatchEvent(new Event('change'));
  localStorage.setItem('theme', root.dataset.theme);
}

/** Returns the value of a colour variable, for drawing on a canvas. */
export function resolveColor(variable) {
  const probe = document.body.appendChild(document.createElement('i'));
  probe.style.color = `var(${variable})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}
