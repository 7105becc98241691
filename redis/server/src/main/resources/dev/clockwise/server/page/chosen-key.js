// The key that the reader has typed or picked. It is kept for the tab, and not in the URL, where logs would record it.
import { escapeInvisible } from './parts.js';
import { withStorage } from './server.js';

export const EXAMPLE_KEY = 'user:42';

/** The limit of the router's lookup. */
export const MAX_KEY_BYTES = 65536;

const STORAGE_KEY = 'clockwise lesson key';

export const byteLength = key => new TextEncoder().encode(key).length;

/** The text of the key field, of any length. Null until the reader changes it. */
export let typedKey = withStorage(storage => storage.getItem(STORAGE_KEY));

export function rememberKey(key) {
  typedKey = key.toWellFormed();
  withStorage(storage => storage.setItem(STORAGE_KEY, typedKey));
}

/** Returns the reader's key, or the example if there is none that can be looked up. */
export const chosenKeyOr = example => typedKey === null || byteLength(typedKey) > MAX_KEY_BYTES ? example : typedKey;

/** Returns a key for use in a sentence. An ellipsis marks a longer key. */
export function keyLabel(key, maxLength = 16) {
  const characters = [...escapeInvisible(key) || '""'];
  return characters.length > maxLength ? `${characters.slice(0, maxLength - 1).join('')}…` : characters.join('');
}
