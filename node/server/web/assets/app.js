// The page: asks the node what it is, shows the parts, and listens for news.
import { showAdmin } from "./admin.js";
import { ask as askAll } from "./answer.js";
import { call, forgetPassword, hasPassword, listen, untilVisible } from "./api.js";
import { followAsGuest, setBoard } from "./board.js";
import { showRounds, showWeights } from "./cluster.js";
import { setNeedsPassword, showCode } from "./code.js";
import { showComparison } from "./compare.js";
import { byId, knowTask, task } from "./dom.js";
import { watchDrops } from "./drop.js";
import { aboutModel } from "./facts.js";
import { makeFileBox } from "./file.js";
import { columns, know, makeForm, offerChoice, row } from "./form.js";
import { showTeam } from "./header.js";
import { showInvitation } from "./invite.js";
import { offer, showMap } from "./map.js";
import { canVote, showMembers, showMemberWeights } from "./members.js";
import { disableUnfitKinds } from "./model.js";
import { monitorTeam } from "./monitor.js";
import { tellOfTable } from "./newtable.js";
import { showTeamNotes } from "./notes.js";
import { askAbout, makePhotoBox } from "./photo.js";
import { makePrivacy, showLocked, showPrivacy } from "./privacy.js";
import { showMarks } from "./marks.js";
import { makeRanking } from "./ranking.js";
import { offerRejoining } from "./rejoin.js";
import { offerReports } from "./report.js";
import { showOwnScoreboard } from "./scoreboard.js";
import { changeEnded } from "./settings.js";
import { showTunnel } from "./switches.js";
import { showTab, whenShown } from "./tabs.js";
import { tellOfTeamTask } from "./teamtask.js";
import { makeTestBox } from "./test.js";

let ownName; // of this node
let askedValues; // the row of the prediction that is shown
let isOutdated = false; // that prediction is from other voters
let weighedVoters; // their ids, when the weights were last ready

const show = {
  async members(news) {
    document.body.classList.toggle("alone", news.members.length === 1);
    showInvitation(news);
    showMembers(news);
    showAdmin(news);
    showTeamNotes(news);
    showTeam({ size: news.members.filter(canVote).length });
    offerRejoining(Boolean(news.link_outdated), news.removed_by);
    showTunnel(news.tunnel_problem);
    tellOfTable(news.new_table);
    tellOfTeamTask(news.team_task);
    showComparison();
    const card = await call("/card?told");
    knowTask(card);
    know(card);
    setNeedsPassword(Boolean(news.members_only));
    showMap({ online: news.members.filter((m) => m.state === "online" && !m.down).map((m) => m.id) });
  },
  board: setBoard,
  rounds: showRounds,
  async weights(news) {
    showMemberWeights(news.members ?? []);
    if (news.worth?.state !== "measuring") showOwnScoreboard();
    await showWeights(news);
    if (news.worth?.state !== "measuring") offerChoice(Boolean(news.worth?.choice));
    if (news.worth?.state !== "measuring") followVoters(news.members ?? []);
    else weighedVoters ??= "";
    showMap({ trust: [news.labels, news.method, news.worth?.own_part] });
  },
};

/**
 * showNode shows what can change when the node starts again with the same columns.
 * @param {{name: string, target?: string}} card
 */
function showNode(card) {
  ownName = card.name;
  document.title = `${card.name} \u2013 Caucus`;
  showTeam({ target: card.target ?? "" });
  knowTask(card);
  disableUnfitKinds();
  byId("facts").textContent = aboutModel(card);
  showPrivacy(card);
}

function start(card) {
  makeForm(card, ask);
  makePrivacy(card, ask);
  if (columns[0]?.picture) makePhotoBox();
  makeFileBox();
  makeTestBox(card);
  makeRanking(() => ownName);
  offerReports();
  whenShown("ask-tab", renewAnswer);
  if (hasPassword()) whenShown("test-tab", showOwnScoreboard);
  if (hasPassword()) whenShown("test-tab", showMarks);
  if (hasPassword()) monitorTeam();
  offer();
  document.body.classList.remove("loading");
  if (row().some((value) => value !== null)) askRow(true);
  else showMap({}, row());
}

const ask = () => askRow(false);

/**
 * askRow asks about the row in the form. Guests get no news: they learn from the votes that the team has changed.
 * @param {boolean} unlisted nobody has asked for it, so it is no recent question
 * @param {unknown[]} [values] another row than that in the form
 */
async function askRow(unlisted, values = row()) {
  showCode();
  if (columns[0]?.picture && !row()[0]) return; // a setting has changed before the first picture
  askedValues = values;
  isOutdated = false;
  const answer = await askAll(values, unlisted);
  if (answer) showMap({ voters: answer.votes.filter((vote) => vote.outcome !== "offline").map((vote) => vote.node) }, values);
  renewAnswer(); // if the voters have changed meanwhile
}

/**
 * followVoters notes whether the voters have changed, so that the shown prediction has old weights.
 * @param {{node: string}[]} members
 */
function followVoters(members) {
  const voters = members.map(({ node }) => node).sort().join();
  isOutdated ||= weighedVoters !== undefined && voters !== weighedVoters;
  weighedVoters = voters;
  renewAnswer();
}

/**
 * renewAnswer predicts the shown row again, if that is outdated and in sight. Like the map, it does not do that with
 * images, external models or a class.
 * @returns {void}
 */
function renewAnswer() {
  const isCheap = !task.external && !task.role && !columns[0]?.picture;
  const isIdle = !byId("ask-tab").hidden && byId("answer").ariaBusy !== "true";
  if (isOutdated && isCheap && isIdle && askedValues) askRow(true, askedValues);
}

function trouble(text) {
  byId("trouble").textContent = text;
  byId("trouble").hidden = !text;
}

document.body.classList.toggle("guest", !hasPassword());
watchDrops((files) => {
  if (columns[0]?.picture) {
    showTab(byId("to-ask"));
    askAbout(files[0]);
    return;
  }
  const field = byId(byId("test-tab").hidden || !hasPassword() ? "file" : "test");
  showTab(byId(`to-${field.id}`));
  field.files = files;
  field.dispatchEvent(new Event("change"));
});
addEventListener("hashchange", () => location.reload()); // another link was opened in this tab

const grace = 5000; // ms; a node with new settings is back sooner

// When the connection is lost, all begins again, but for what is already on the page.
async function follow() {
  for (let fields, lostAt, lastCard; ;) {
    try {
      await changeEnded(); // a reload would cut off its reply
      const card = await call("/card?told");
      const now = JSON.stringify([card.target, card.labels, card.columns.map(({ name, text }) => [name, text])]);
      if (fields && fields !== now) { // the node has other data
        location.reload();
        break;
      }
      showNode(card);
      if (!fields) start(card);
      else if (lostAt || lastCard !== JSON.stringify(card)) { // else the tab was only hidden
        dispatchEvent(new Event("restarted"));
        if (row().some((value) => value !== null)) askRow(true); // it may have another model
      }
      lastCard = JSON.stringify(card);
      fields = now;
      trouble("");
      if (!hasPassword()) {
        followAsGuest();
        break;
      }
      for await (const [name, data] of listen("/events")) {
        await show[name](data);
        lostAt = undefined;
      }
    } catch (problem) {
      if (problem.status === 401 && !hasPassword()) {
        showLocked();
        break;
      }
      console.error(problem);
      if (problem.status === 401) {
        forgetPassword(); // it is of another node
        location.reload();
      }
    }
    if (document.hidden) {
      await untilVisible();
      continue;
    }
    lostAt ??= Date.now();
    const isAway = Date.now() - lostAt > grace;
    if (isAway) trouble("There is no connection to this node. What you see may be old. Trying again\u2026");
    await new Promise((done) => setTimeout(done, isAway ? 2000 : 250));
  }
}

follow();
