// The lesson's last scene: the library's resharding example, whose lines come from LessonJavaExample.java.
import { KEYS, moving, ofAll, swept } from './changes.js';
import { html, nothing } from './lit-html.js';
import { during } from './motion.js';
import { CHANGE, core, rows } from './parts.js';
import { Sweep, track } from './ring.js';
import { ALL, NODES, fetchFrame, keyCloud, keys } from './scenes.js';

/** When each line of the example starts to run. */
const STARTS = [0, .15, .3, .48, .88];

export async function java(request) {
  const [example] = await Promise.all([request('java'), fetchFrame(request)]);
  const { lines, nodes, before, after } = example, moved = moving(example);
  const owned = (owners, letter) => [...owners].filter(owner => owner === letter).length;
  return {
    ms: 8000,
    view(t) {
      const running = STARTS.findLastIndex(start => start <= t), isApplied = running === lines.length - 1;
      const pale = during(t, .3, .4), sweep = new Sweep(during(t, .5, .85));
      const list = nodes.map((id, i) => {
        const was = owned(before, ALL[i]), now = isApplied ? owned(after, ALL[i]) : was;
        return { node: { ...NODES.get(ALL[i]), mark: id }, now, was, text: html`<small>${isApplied ? `${was} → ` : ''}</small>${now}` };
      });
      return {
        title: 'The same in Java.',
        text: 'Slots move keys as the ring does, with more even shares. Preview, copy, apply.',
        panel: html`
          <code class="java">${lines.map((line, i) => html`<span class=${i === running ? 'running' : nothing}>${line}</span>`)}</code>
          ${rows(list, { full: keyCloud.keys.length * .56, heads: ['Keys, counted', CHANGE] })}`,
        disc: {
          drawing: [track, keys(example, sweep, { pale: () => pale })],
          core: pale ? core(`to ${nodes.at(-1)}`, moved.length, ofAll('move')) : core('', nodes.length - 1, 'databases'),
          caption: sweep.done ? `${swept(moved, sweep).length} keys are copied.` : nothing,
        },
        commands: [`clockwise plan --nodes ${nodes.slice(0, -1)} --placement slots --add ${nodes.at(-1)} ${KEYS}`],
      };
    },
  };
}
