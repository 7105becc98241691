// The only way to the server. Every fact on the page comes through ask().
import { quoted } from './parts.js';

const AGAIN = 2000, PATIENCE = 10000, TOKEN = `clockwise token ${new URL('.', location).pathname}`;
const notice = document.querySelector('.notice'), dialog = document.querySelector('dialog');

let needsToken = document.documentElement.dataset.token === 'true';
let token = stored(storage => storage.getItem(TOKEN)), asking;

/** A browser may forbid storage. Then the token lasts until the page is loaded again. */
function stored(use) {
  try {
    return use(sessionStorage);
  } catch {
    return null;
  }
}

export const pause = ms => new Promise(resolve => setTimeout(resolve, ms));

/** The command that asks for a path. */
export const curl = (path, options = '') =>
  `curl -s${options}${needsToken ? ' -H "Authorization: Bearer $TOKEN"' : ''} ${quoted(new URL(path, location.origin + location.pathname).href)}`;

function tell(line) {
  if (notice.textContent !== line) notice.textContent = line;
}

function askForToken() {
  return asking ??= new Promise(resolve => {
    const field = dialog.querySelector('input');
    dialog.querySelector('.hint').textContent = token ? 'The router refused that token. Try again.' : '';
    dialog.onclose = () => asking && !dialog.open && dialog.showModal();
    dialog.onsubmit = event => {
      event.preventDefault();
      [token, field.value, asking, needsToken] = [field.value.trim(), '', undefined, true];
      stored(storage => storage.setItem(TOKEN, token));
      dialog.close();
      resolve();
    };
    dialog.showModal();
  });
}

/** Asks until the server answers, and tells the reader meanwhile. Throws only when the signal says that nobody waits. */
export async function ask(path, query, signal) {
  for (;;) {
    const parts = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    if (needsToken && !token) await askForToken();
    const sent = token, { status, body } = await send(path === 'run' ? 'POST' : 'GET', `page/${path}?${parts.join('&')}`, signal);
    signal.throwIfAborted();
    if (status === 200) {
      tell('');
      return body;
    } else if (status !== 401) {
      tell(body?.error ?? 'The router does not answer, so this picture may be old. Is clockwise up still running?');
      await pause(AGAIN);
    } else if (sent === token) {
      await askForToken();
    }
  }
}

async function send(method, address, signal) {
  const slow = setTimeout(() => notice.textContent || tell('Waiting for the router…'), AGAIN);
  try {
    const answer = await fetch(address, {
      method,
      headers: token ? { Authorization: `Bearer ${token}` } : {},
      signal: AbortSignal.any([signal, AbortSignal.timeout(PATIENCE)]),
    });
    return { status: answer.status, body: await answer.json() };
  } catch {
    return {};
  } finally {
    clearTimeout(slow);
  }
}

/** Runs one task at a time. Of those that come meanwhile it keeps the last, so a dragged slider does not flood the server. */
export function oneAtATime(task) {
  let next, busy;
  return async (...values) => {
    next = values;
    if (busy) return;
    for (busy = true; next;) {
      [values, next] = [next, undefined];
      await task(...values);
    }
    busy = false;
  };
}

// A scene that was left ends at its next question. That is no error.
addEventListener('unhandledrejection', event => event.reason?.name === 'AbortError' && event.preventDefault());
