// The tab "Ask": one row, its ensemble prediction, and the map around it.
import { openTab } from "../shell/tabs.js";
import { hasCard, predictsImages, store, watch } from "../store/store.js";
import { render } from "../ui/render.js";
import { answerView } from "./answer.js";
import { codeView } from "./code.js";
import { formView } from "./form.js";
import { mapView } from "./map.js";
import { takePastedImage } from "./photo.js";
import { needsExample, predictExample } from "./prediction.js";

export function startAsk() {
  watch(() => hasCard() && render("ask-tab", formView(), answerView(), mapView(), codeView()));
  watch(() => openTab() === "ask" && store.connection === "online" && needsExample() && predictExample());
  document.addEventListener("paste", (event) => predictsImages() && openTab() === "ask" && takePastedImage(event));
}
