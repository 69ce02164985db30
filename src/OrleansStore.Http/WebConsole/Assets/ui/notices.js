import { h } from './dom.js';
import { icon } from './icons.js';

const TOAST_MS = 5000;

/** The live region for toasts. The shell adds it to the page. */
export const toasts = h('div.toasts', { role: 'status' });

/** Creates a message box. The level is good, info, warning or critical. */
export const notice = (level, ...content) => h(`div.notice.${level}`, { role: level === 'critical' && 'alert' }, icon(level), h('div', {}, content));

/** Shows a failed request. The store's message names the missing right or the mistake. */
export const problem = error => notice('critical', error.status === 403 && h('strong', {}, 'Not permitted. '), error.message);

export function toast(text, level = 'good') {
  const element = notice(level, text);
  toasts.append(element);
  setTimeout(() => element.remove(), level === 'good' ? TOAST_MS : 3 * TOAST_MS);
}
