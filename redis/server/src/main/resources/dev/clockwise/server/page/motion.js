// Time. Every picture is a function of t, which runs from 0 to 1.

const reduced = matchMedia('(prefers-reduced-motion: reduce)');

/** Whether the reader asked for less motion. Then the same steps are fades. */
export let calm = reduced.matches;
reduced.addEventListener('change', () => { calm = reduced.matches; });

export const clamp = (x, least = 0, most = 1) => Math.min(most, Math.max(least, x));
export const mix = (from, to, part) => from * (1 - part) + to * part;

/** How much of the time between start and end has passed at t. */
export const during = (t, start, end) => clamp((t - start) / (end - start));

export const ease = x => x < .5 ? 4 * x ** 3 : 1 - (2 - 2 * x) ** 3 / 2;
export const eased = (t, start, end) => ease(during(t, start, end));

/** Like eased, for something that travels. With less motion it arrives in one step. */
export const travel = (t, start, end) => calm ? Math.round(during(t, start, end)) : eased(t, start, end);

/** Goes a little too far, then settles. */
export const overshoot = x => calm ? 1 : 1 + 2.2 * (x - 1) ** 3 + 1.2 * (x - 1) ** 2;

/** A browser animation without a target. It calls draw for each frame while it runs, and costs nothing at rest. */
export class Clock {
  #animation = new Animation(new KeyframeEffect(null, null, { duration: 1, fill: 'both' }));
  #draw;
  #request;

  constructor(draw) {
    this.#draw = draw;
  }

  get t() {
    return this.#animation.effect.getComputedTiming().progress ?? 0;
  }

  get running() {
    return this.#animation.playState === 'running';
  }

  play(duration, from = 0, delay = 0) {
    this.#animation.effect.updateTiming({ duration, delay });
    this.#animation.currentTime = from * duration;
    this.#animation.play();
    this.#tick();
  }

  stopAt(t) {
    this.#animation.pause();
    this.#animation.effect.updateTiming({ duration: 1000, delay: 0 });
    this.#animation.currentTime = clamp(t) * 1000;
    this.#tick();
  }

  #tick() {
    cancelAnimationFrame(this.#request);
    if (this.running) this.#request = requestAnimationFrame(() => this.#tick());
    this.#draw();
  }
}
