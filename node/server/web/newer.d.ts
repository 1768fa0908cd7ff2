// What Safari 16 has, and the TypeScript of Debian bookworm (4.8) does not know.

interface Array<T> {
  toSorted(compare?: (a: T, b: T) => number): T[];
  with(index: number, value: T): T[];
}
