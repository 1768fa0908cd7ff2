// A reply that is too large or too rarely needed for the node's events.
import { call, messageOf } from "./api.js";
import { redraw, store } from "./store.js";

/** @template T */
export class Fetched {
  /** @type {T | undefined} */
  value;
  problem = "";
  /** @type {unknown[]} */
  inputs = [];

  /** @param {string} path */
  constructor(path) {
    this.path = path;
  }

  /**
   * get returns the last reply. It asks again if the node has restarted, or a part of the store is another one.
   * @param {...unknown} parts
   */
  get(...parts) {
    const inputs = [store.connections, ...parts];
    if (store.connections && inputs.some((input, i) => input !== this.inputs[i])) this.load(inputs);
    return this.value;
  }

  /** @param {unknown[]} inputs */
  async load(inputs) {
    this.inputs = inputs;
    const result = await call(this.path).then((value) => ({ value, problem: "" }), (failure) => ({ value: undefined, problem: messageOf(failure) }));
    if (this.inputs === inputs) Object.assign(this, result);
    redraw();
  }
}
