import { onUnauthenticated } from './api/http.js';
import { session } from './api/session.js';
import { showLogin } from './app/login.js';
import { pages } from './app/pages.js';
import { createRouter } from './app/router.js';
import { createShell } from './app/shell.js';
import { monitor } from './monitor/monitor.js';
import { h, update } from './ui/dom.js';
import { problem } from './ui/notices.js';
import { button } from './ui/widgets.js';

const RETRY_MS = 3000;

const shell = createShell(pages);
const router = createRouter(pages, shell.main, shell.select);

async function start() {
  try {
    await session.load();
  } catch (error) {
    // A datacenter that cannot confirm its users still accepts the root token.
    update(shell.main, h('h1', {}, 'Waiting for the store'), problem(error), h('div', {}, button('Log in with the root token', showLogin)));
    setTimeout(start, RETRY_MS);
    return;
  }

  // A new login of the same user keeps the page, so that an expired login loses no edits.
  let shown = null;
  const follow = () => {
    shell.showUser();
    monitor.restart();
    if (session.needsLogin) {
      showLogin();
    } else if (shown !== session.caller.user) {
      shown = session.caller.user;
      router.mayDiscard().then(may => may && router.show());
    }
  };
  session.subscribe(follow);
  onUnauthenticated(() => session.expire());
  follow();
}

document.body.replaceChildren(...shell.elements);
start();
