// The HTTP client for the router's page API.
import { shellQuote } from './parts.js';

const RETRY_DELAY_MS = 2000, TIMEOUT_MS = 10000, TOKEN_STORAGE_KEY = `clockwise token ${new URL('.', location).pathname}`;
const notice = document.querySelector('.notice'), dialog = document.querySelector('dialog');

let needsToken = document.documentElement.dataset.token === 'true';
let token = withStorage(storage => storage.getItem(TOKEN_STORAGE_KEY)), tokenPrompt;

/** Accesses session storage. If the browser forbids it, a value lasts only until the page is reloaded. */
export function withStorage(use) {
  try {
    return use(sessionStorage);
  } catch {
    return null;
  }
}

export const pause = ms => new Promise(resolve => setTimeout(resolve, ms));

/** Returns the curl command for a path. */
export const curl = (path, options = '') =>
  `curl -s${options}${needsToken ? ' -H "Authorization: Bearer $TOKEN"' : ''} ${shellQuote(new URL(path, location.origin + location.pathname).href)}`;

function showNotice(line) {
  if (notice.textContent !== line) notice.textContent = line;
}

function askForToken() {
  return tokenPrompt ??= new Promise(resolve => {
    const field = dialog.querySelector('input');
    dialog.querySelector('.hint').textContent = token ? 'The router refused that token. Try again.' : '';
    dialog.onclose = () => tokenPrompt && !dialog.open && dialog.showModal();
    dialog.onsubmit = event => {
      event.preventDefault();
      [token, field.value, tokenPrompt, needsToken] = [field.value.trim(), '', undefined, true];
      withStorage(storage => storage.setItem(TOKEN_STORAGE_KEY, token));
      dialog.close();
      resolve();
    };
    dialog.showModal();
  });
}

/** Sends a request, retrying and showing a notice until it succeeds. Throws only if the signal is aborted. */
export async function request(path, query, signal) {
  for (;;) {
    const parts = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    if (needsToken && !token) await askForToken();
    const sent = token, { status, body } = await send(path === 'run' ? 'POST' : 'GET', `page/${path}?${parts.join('&')}`, signal);
    signal.throwIfAborted();
    if (status === 200) {
      showNotice('');
      return body;
    } else if (status !== 401) {
      showNotice(body?.error ?? 'The router does not answer, so this picture may be old. Is clockwise up still running?');
      await pause(RETRY_DELAY_MS);
    } else if (sent === token) {
      await askForToken();
    }
  }
}

async function send(method, address, signal) {
  const slow = setTimeout(() => notice.textContent || showNotice('Waiting for the router…'), RETRY_DELAY_MS);
  try {
    const response = await fetch(address, {
      method,
      headers: token ? { Authorization: `Bearer ${token}` } : {},
      signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
    });
    return { status: response.status, body: await response.json() };
  } catch {
    return {};
  } finally {
    clearTimeout(slow);
  }
}

/**
 * Serializes calls to a task and keeps only the latest waiting call, so that a dragged slider does not flood the
 * server.
 */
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

// Leaving a scene aborts its requests, which is not an error.
addEventListener('unhandledrejection', event => event.reason?.name === 'AbortError' && event.preventDefault());
