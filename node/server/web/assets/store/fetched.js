// A reply that is too large or too rarely needed for the node's events.
import { call, messageOf, statusOf } from "./api.js";
import { redraw, store } from "./store.js";

/** @template T */
export class Fetched {
  /** @type {T | undefined} */
  value;
  problem = "";
  isLoading = false;
  /** @type {unknown[]} those of the last reply */
  inputs = [];

  /** @param {string} path */
  constructor(path) {
    this.path = path;
  }

  /** isOfThisNode is false if the node has restarted since the last reply. */
  get isOfThisNode() {
    return this.inputs[0] === store.connections;
  }

  /**
   * get returns the last reply. It asks again if the node has restarted, or a part of the store is another one.
   * A reply may take long, so only one request runs at a time.
   * @param {...unknown} parts
   */
  get(...parts) {
    const inputs = [store.connections, ...parts];
    if (store.connections && !this.isLoading && inputs.some((input, i) => input !== this.inputs[i])) this.load(inputs);
    return this.value;
  }

  /** @param {unknown[]} inputs */
  async load(inputs) {
    this.isLoading = true;
    try {
      Object.assign(this, { value: await call(this.path), problem: "" });
    } catch (problem) {
      if (statusOf(problem) || !this.value) Object.assign(this, { value: undefined, problem: messageOf(problem) }); // else the page says that it is offline
    }
    Object.assign(this, { inputs, isLoading: false });
    redraw();
  }
}
