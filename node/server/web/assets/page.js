// Starts the page. The node sends all modules as one file: see bundle.go.
import { startAsk } from "./ask/ask.js";
import { takeImage } from "./ask/photo.js";
import { startBatch, takeFile } from "./batch/batch.js";
import { takeMail } from "./mynode/mail.js";
import { startMyNode, takeOwnData } from "./mynode/mynode.js";
import { startPrivacy } from "./privacy/privacy.js";
import { startRecent } from "./recent/recent.js";
import { takeTestFile } from "./scores/evaluate.js";
import { startScores } from "./scores/scores.js";
import { startBanners } from "./shell/banners.js";
import { watchDrops } from "./shell/drops.js";
import { startFrame } from "./shell/frame.js";
import { startLogin } from "./shell/login.js";
import { startTabs } from "./shell/tabs.js";
import { connect } from "./store/connection.js";
import { store } from "./store/store.js";
import { startTeam } from "./team/team.js";

connect();
startLogin();
startFrame();
startTabs();
startAsk();
startBatch();
startRecent();
startScores();
if (store.isOwner) {
  startBanners();
  startMyNode();
  startTeam();
  startPrivacy();
}
watchDrops([takeMail, takeOwnData, takeTestFile, takeImage, takeFile]);

export { store, update } from "./store/store.js"; // for the browser tests
