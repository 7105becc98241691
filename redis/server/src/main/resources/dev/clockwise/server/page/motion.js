// Animation timing. Every frame is a function of t, which runs from 0 to 1.

const reduced = matchMedia('(prefers-reduced-motion: reduce)');

/** Whether the user prefers reduced motion, in which case movements become fades. */
export let reducedMotion = reduced.matches;
reduced.addEventListener('change', () => { reducedMotion = reduced.matches; });

export const clamp = (x, min = 0, max = 1) => Math.min(max, Math.max(min, x));
export const lerp = (from, to, part) => from * (1 - part) + to * part;

/** Returns the progress of t through an interval, clamped to the range 0 to 1. */
export const during = (t, start, end) => clamp((t - start) / (end - start));

export const ease = x => x < .5 ? 4 * x ** 3 : 1 - (2 - 2 * x) ** 3 / 2;
export const eased = (t, start, end) => ease(during(t, start, end));

/** Like eased, for a moving object. With reduced motion, the object jumps to its destination. */
export const travel = (t, start, end) => reducedMotion ? Math.round(during(t, start, end)) : eased(t, start, end);

/** An easing function that overshoots slightly and then settles. */
export const overshoot = x => reducedMotion ? 1 : 1 + 2.2 * (x - 1) ** 3 + 1.2 * (x - 1) ** 2;

/** An animation clock based on the Web Animations API. Calls draw for each frame, and only while running. */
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
