// The caller: its login, its user and its rights.
import { call, credential } from './http.js';

const listeners = new Set();
const whoami = () => call('GET', 'v1/access/whoami', { isLogin: true });
const isRefused = error => error.status === 401 || error.code === 'too-many-failures';
let expiry = null;

function become(caller) {
  session.caller = caller;
  listeners.forEach(listener => listener());
}

export const session = {
  /** The response of /v1/access/whoami. */
  caller: null,

  get isAnonymous() {
    return this.caller.user === 'anonymous';
  },

  get needsLogin() {
    return this.caller?.mode === 'on' && this.isAnonymous && this.caller.roles.length === 0;
  },

  /** Whether a plain link carries the caller's credential, or needs none. */
  get canUseLinks() {
    return credential.usesCookie || this.caller.mode !== 'on';
  },

  /** Whether the store grants a right for the whole store. This only saves requests: the store checks every one. */
  may(right) {
    return this.caller.rights.includes(right) || (this.caller.mode !== 'on' && right !== 'admin');
  },

  /** Whether the store lets the caller manage backups. Unlike users and roles, they need the right admin only in mode on. */
  get mayManageBackups() {
    return this.caller.mode !== 'on' || this.may('admin');
  },

  subscribe(listener) {
    listeners.add(listener);
  },

  async load() {
    try {
      become(await whoami());
    } catch (error) {
      if (!isRefused(error)) {
        throw error;
      }

      // A script cannot delete a stale cookie, which may even belong to another store on this host. So it is no longer sent.
      Object.assign(credential, { usesCookie: false, token: null });
      become(await whoami());
    }
  },

  /** Finds out who the caller is now, after a request was refused with 401. If that fails too, the next refusal repeats it. */
  expire() {
    expiry ??= this.load().catch(console.warn).finally(() => { expiry = null; });
  },

  /** Exchanges a token for the login cookie. If there can be no cookie, this tab keeps the token in memory. */
  async logIn(token) {
    const previous = { ...credential };
    try {
      Object.assign(credential, { usesCookie: true, token });
      const caller = await whoami();

      // A login is a write, so it fails without a majority. An operator needs the console most at that time.
      const login = await call('POST', 'v1/login', { isLogin: true, timeout: 5000 }).catch(error => (error.status >= 500 ? null : Promise.reject(error)));
      credential.token = null;

      // Over plain HTTP beyond loopback, the browser drops the cookie.
      if (!login || (await whoami().catch(() => null))?.user !== caller.user) {
        Object.assign(credential, { usesCookie: false, token });
      }

      become(caller);
    } catch (error) {
      Object.assign(credential, previous);
      throw error;
    }
  },

  /** Ends the login. Returns false if the store could only delete the cookie, because revoking the login needs a majority. */
  async logOut() {
    try {
      await (credential.usesCookie && call('DELETE', 'v1/login', { timeout: 5000 }));
      return true;
    } catch (error) {
      if (error.status >= 500 && error.code !== 'unknown' && (await whoami().catch(() => null))?.user !== this.caller.user) {
        return false;
      }

      throw error;
    }
  },
};
