// What browsers have, and the TypeScript of Debian bookworm (4.8) does not know.

interface Array<T> {
  toSorted(compare?: (a: T, b: T) => number): T[];
  with(index: number, value: T): T[];
}

interface MapConstructor {
  groupBy<K, T>(items: Iterable<T>, keyOf: (item: T, index: number) => K): Map<K, T[]>;
}
