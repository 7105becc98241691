// The lesson's list of scenes, and navigation by URL fragment.
import { full, miss } from './cache.js';
import { crash, join, rules } from './changes.js';
import { hotKey } from './hot-key.js';
import { java } from './java.js';
import { arrival, copies, key, loss, points, weight } from './scenes.js';
import { request } from './server.js';
import { show, step } from './stage.js';

const SCENES = [
  { id: 'arrival', name: 'Modulo', open: arrival },
  { id: 'key', name: 'Key', open: key },
  { id: 'loss', name: 'Loss', open: loss },
  { id: 'points', name: 'Virtual nodes', open: points },
  { id: 'weight', name: 'Weight', open: weight },
  { id: 'copies', name: 'Replicas', open: copies },
  { id: 'crash', name: 'Crash', open: crash },
  { id: 'hot', name: 'Hot key', open: hotKey },
  { id: 'miss', name: 'Miss', open: miss, redis: true },
  { id: 'full', name: 'Memory', open: full, redis: true },
  { id: 'join', name: 'Move', open: join },
  { id: 'rules', name: 'Algorithms', open: rules },
  { id: 'java', name: 'Java', open: java },
  { id: 'load', name: 'Your nodes', open: () => new Promise(() => location.replace('fleet')) },
].filter(scene => !scene.redis || document.documentElement.dataset.redis === 'true');

const answers = new Map();
let controller;

/** Asks the router each question once. Only `run` can answer differently. Scenes may modify the copy that they get. */
async function ask(path, query, signal) {
  const question = path + JSON.stringify(query);
  if (path === 'run' || !answers.has(question)) answers.set(question, await request(path, query, signal));
  return structuredClone(answers.get(question));
}

async function openScene() {
  const { id, name, open } = SCENES.find(scene => `#${scene.id}` === location.hash) ?? SCENES[0];
  const first = !controller;
  controller?.abort();
  const { signal } = controller = new AbortController();
  const scene = await open((path, query = {}) => ask(path, query, signal));
  const action = { name: 'Next', run: () => step(1) };
  const enter = () => {
    if (signal.aborted) return;
    document.title = `${name} · Clockwise`;
    show(scene, { id, links: SCENES, action });
    scrollTo(0, 0);
  };
  // Cross-fade between scenes. The browser may skip the transition, which is not an error.
  if (first || !document.startViewTransition) enter();
  else document.startViewTransition(enter).ready.catch(() => {});
}

addEventListener('hashchange', openScene);
openScene();
