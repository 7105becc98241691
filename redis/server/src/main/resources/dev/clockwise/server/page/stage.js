// The layout that lesson.js and plan.js share: text on the left, the ring on the right, and the timeline below.
//
// A scene is { ms, view(t, pointer), pick(pointer) }. `view` returns the frame at time t:
// { title, text, panel or twin, disc, commands, tip }. `disc` is the ring and `twin` an optional second ring; each is
// { drawing, core, caption }, where `core` is the center label. A pointer is { turn, radius } on a ring.
import { html, noChange, nothing, render } from './lit-html.js';
import { Clock, clamp } from './motion.js';
import { BOX, clockwiseDistance } from './ring.js';

const START_DELAY_MS = 900;
const ICONS = {
  Pause: 'M3 2h4v14H3zM11 2h4v14h-4z',
  Play: 'M4 1.5v15l12-7.5z',
  Previous: 'M12.5 0L14.5 2l-7 7 7 7-2 2-9-9z',
  Replay: 'M9 3V0L4 4.5 9 9V6a4.5 4.5 0 1 1-4.5 4.5H1.5A7.5 7.5 0 1 0 9 3z',
};

/** With ?t=0.5 in the URL, each scene opens paused at that time. */
const initialTime = parseFloat(new URLSearchParams(location.search).get('t'));
const clock = new Clock(draw);
let scene, navigation, pointer, drawnPanel;

/** Shows a scene and plays it once. The navigation is { id, links: [{ id, name }], action: { name, run } }. */
export function show(next, nextNavigation) {
  [scene, navigation, pointer] = [next, nextNavigation, undefined];
  if (Number.isNaN(initialTime)) clock.play(scene.ms, 0, START_DELAY_MS);
  else clock.stopAt(initialTime);
}

export const play = (from = 0) => clock.play(scene.ms, from);
export const stop = (t = clock.t) => clock.stopAt(t);
const toggle = () => clock.running ? stop() : play(clock.t < 1 ? clock.t : 0);

export function draw() {
  if (!scene) return;
  const { title, text, panel, twin, disc, commands = [], tip } = scene.view(clock.t, pointer);
  render(html`
    <main data-scene=${navigation.id} data-done=${clock.t === 1}>
      <p class="brand">
        <svg viewBox="-12 -12 24 24" aria-hidden="true"><circle r="9" /><path class="c4" d="M0-9A9 9 0 0 1 9 0" /></svg>Clockwise
      </p>
      <div class="stage">
        <div class="left ${twin ? 'with-twin' : ''}">
          <div class="say" aria-live="polite"><h1>${title}</h1><p>${text}</p></div>
          ${twin ? figure(twin) : html`<div class="panel">${panel === drawnPanel ? noChange : panel}</div>`}
        </div>
        ${figure(disc)}
      </div>
      <p class="commands">
        ${commands.length ? html`<span>Check the numbers:</span>${commands.map(command => html`<code>${command}</code>`)}` : nothing}
      </p>
      <p class="spoken" aria-live="polite">${clock.t === 1 && !scene.live ? [twin?.core, ' ', disc.core] : nothing}</p>
      ${tip ? html`<p class="tip" .style=${`--x:${pointer.x}px;--y:${pointer.y}px`}>${tip}</p>` : nothing}
    </main>
    ${timeline()}`, document.getElementById('page'));
  drawnPanel = panel; // skips rendering if a scene returns the same panel again
}

const figure = ({ drawing, core, caption }) => html`
  <figure>
    <div class="disc" @pointermove=${point} @pointerdown=${point} @pointerleave=${point} @click=${pick}>
      <svg viewBox="${-BOX / 2} ${-BOX / 2} ${BOX} ${BOX}" aria-hidden="true">${drawing}</svg>
      <p class="core">${core}</p>
    </div>
    <figcaption>${caption}</figcaption>
  </figure>`;

function pointerOf({ currentTarget, clientX: x, clientY: y }) {
  const box = currentTarget.getBoundingClientRect();
  const right = x - box.x - box.width / 2, down = y - box.y - box.height / 2;
  return { x, y, turn: clockwiseDistance(0, Math.atan2(right, -down) / 2 / Math.PI), radius: Math.hypot(right, down) * BOX / Math.min(box.width, box.height) };
}

const pick = event => scene.pick?.(pointerOf(event));

function point(event) {
  pointer = event.type === 'pointerleave' ? undefined : pointerOf(event);
  if (!clock.running) draw();
}

/** Renders the timeline, which serves as progress bar, scrubber and scene list. */
function timeline() {
  const { id, links, action } = navigation, now = links.findIndex(link => link.id === id);
  const button = clock.running ? 'Pause' : clock.t < 1 ? 'Play' : 'Replay';
  return html`
    <nav class="time" aria-label="Scenes">
      <button class="play" aria-label=${button} title="${button} (space)" @click=${toggle}>
        <svg viewBox="0 0 18 18" aria-hidden="true"><path d=${ICONS[button]} /></svg>
      </button>
      <ol>${links.map((link, i) => html`
        <li><a href="#${link.id}" draggable="false" aria-current=${i === now ? 'step' : nothing}
            @pointerdown=${i === now ? scrub : nothing} @pointermove=${i === now ? scrub : nothing}
            @click=${i === now ? stay : nothing}>
          <i><i .style=${`scale:${clamp(now + clock.t - i).toFixed(3)} 1`}></i></i><span>${link.name}</span>
        </a></li>`)}
      </ol>
      ${links.length > 1 ? sceneMenu(links, now) : nothing}
      <button class="act ${clock.t === 1 ? 'due' : ''}" @click=${act}>${action.name}</button>
    </nav>`;
}

/** Renders the controls that replace the scene links where those would be too narrow to press. */
const sceneMenu = (links, now) => html`
  <button class="previous" aria-label="Previous" title="Previous" ?disabled=${now === 0} @click=${() => step(-1)}>
    <svg viewBox="0 0 18 18" aria-hidden="true"><path d=${ICONS.Previous} /></svg>
  </button>
  <select aria-label="Scene" @change=${event => location.hash = event.target.value}>
    ${links.map((link, i) => html`<option value=${link.id} .selected=${i === now}>${link.name}</option>`)}
  </select>`;

function act(event) {
  if (event.detail) event.currentTarget.blur(); // after a mouse click, Space should toggle playback again
  navigation.action.run();
}

const stay = event => event.preventDefault();

function scrub({ type, currentTarget: bar, pointerId, clientX }) {
  if (type === 'pointerdown') bar.setPointerCapture(pointerId);
  if (!bar.hasPointerCapture(pointerId)) return;
  const box = bar.getBoundingClientRect();
  stop((clientX - box.x) / box.width);
}

/** Goes to the previous (-1) or next (1) scene, if any. It counts from the URL, because the current scene may still be loading. */
export function step(direction) {
  const { links } = navigation, now = Math.max(0, links.findIndex(link => `#${link.id}` === location.hash));
  const next = links[now + direction];
  if (next) location.hash = next.id;
}

addEventListener('resize', draw);
addEventListener('keydown', event => {
  if (!scene || event.ctrlKey || event.metaKey || event.altKey || event.target.closest('input, select, dialog')) return;
  const direction = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  if (direction && event.shiftKey) stop(clock.t + direction * .05);
  else if (direction) step(direction);
  else if (event.key === ' ' && !scrollY && !event.target.closest('button, .rows')) toggle();
  else return;
  event.preventDefault();
});
