// The lesson: which scenes there are, and which one the address names.
import { full, miss } from './cache.js';
import { crash, join, rules } from './changes.js';
import { arrival, copies, key, loss, points, weight } from './scenes.js';
import { ask } from './server.js';
import { show, step } from './stage.js';

const SCENES = [
  { id: 'arrival', name: 'Arrival', open: arrival },
  { id: 'key', name: 'Key', open: key },
  { id: 'loss', name: 'Loss', open: loss },
  { id: 'points', name: 'Points', open: points },
  { id: 'weight', name: 'Weight', open: weight },
  { id: 'copies', name: 'Copies', open: copies },
  { id: 'crash', name: 'Crash', open: crash },
  { id: 'miss', name: 'Miss', open: miss, redis: true },
  { id: 'full', name: 'Memory', open: full, redis: true },
  { id: 'join', name: 'Move', open: join },
  { id: 'rules', name: 'Rules', open: rules },
  { id: 'load', name: 'Your nodes', open: () => new Promise(() => location.replace('fleet')) },
].filter(scene => !scene.redis || document.documentElement.dataset.redis === 'true');

let visit;

async function go() {
  const { id, name, open } = SCENES.find(scene => `#${scene.id}` === location.hash) ?? SCENES[0];
  const first = !visit;
  visit?.abort();
  const { signal } = visit = new AbortController();
  const scene = await open((path, query = {}) => ask(path, query, signal));
  const action = { name: id === SCENES.at(-1).id ? 'Again' : 'Next', run: () => step(1) };
  const enter = () => {
    if (signal.aborted) return;
    document.title = `${name} · Clockwise`;
    show(scene, { id, links: SCENES, action });
    scrollTo(0, 0);
  };
  // The ring stands in the same place in both pictures, so only its colours seem to change. A fade may be skipped.
  if (first || !document.startViewTransition) enter();
  else document.startViewTransition(enter).ready.catch(() => {});
}

addEventListener('hashchange', go);
go();
