// Starts the page. The node sends all modules as one file: see bundle.go.
import { startAsk } from "./ask/ask.js";
import { takeImage } from "./ask/photo.js";
import { startBatch, takeFile } from "./batch/batch.js";
import { startRecent } from "./recent/recent.js";
import { startEvaluation, takeTestFile } from "./scores/evaluate.js";
import { startSetup, takeMail, takeOwnData } from "./setup.js";
import { watchDrops } from "./shell/drops.js";
import { startFrame } from "./shell/frame.js";
import { startOlderTabs } from "./shell/older_tabs.js";
import { startTabs } from "./shell/tabs.js";
import { connect } from "./store/connection.js";

connect();
startFrame();
startTabs();
startAsk();
startBatch();
startEvaluation();
startRecent();
startSetup();
startOlderTabs();
watchDrops([takeMail, takeOwnData, takeTestFile, takeImage, takeFile]);

export { update } from "./store/store.js"; // for the browser tests
