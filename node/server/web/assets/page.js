// All modules of the page. The node sends them as one file: see bundle.go.
import "./app.js";
import "./setup.js";

// The browser tests call these.
export { setBoard } from "./board.js";
export { showMap } from "./map.js";
