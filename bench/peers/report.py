"""Rewrites the tables of docs/concepts/comparison.md and its plot from the cached results."""
import re
from typing import Any

import numpy as np
import pandas as pd
from matplotlib.figure import Figure
from matplotlib.ticker import FixedLocator

import results
from splits import OWNER, SEEDS, Frame, Split

DOCS = results.HERE.parents[1] / "docs"
GENERATED = re.compile(r"(?<=<!-- make peers: begin -->\n).*(?=<!-- make peers: end -->)", re.DOTALL)
LOSS = 1.1  # an owner with more than this times its own model's error counts as losing

SITES = {
    "caucus": "Caucus team",
    "alone": "Each owner alone (Caucus `auto`)",
    "autogluon-owner": "AutoGluon, pooled rows with owner column",
    "autogluon": "AutoGluon, pooled rows",
    "fedavg-tuned": "Flower FedAvg, fine-tuned",
    "fedavg": "Flower FedAvg",
    "bagging-tuned": "Flower XGBoost bagging, fine-tuned",
    "bagging": "Flower XGBoost bagging",
    "cyclic-tuned": "Flower XGBoost cyclic, fine-tuned",
    "cyclic": "Flower XGBoost cyclic",
}
CONTEST = {"contest": "Caucus team", "stacking": "scikit-learn stacking", "mean": "Mean of the three models"}
TRAINING = {"caucus-pooled": "Caucus `auto`", "autogluon": "AutoGluon"}
PACKAGES = {
    "autogluon": {"autogluon-tabular": "AutoGluon"},
    "flower": {"flwr": "Flower", "xgboost-cpu": "XGBoost"},
    "caucus": {"scikit-learn": "scikit-learn"},
}


def errors(chosen: list[Split], steps: list[str], by_owner: bool) -> Frame:
    """Return the mean squared error of each method (a column) for each table and owner, averaged over the splits."""
    frames = []
    for split in chosen:
        methods = {name: split.squared_errors(predictions) for step in steps
                   for name, predictions in results.load(step, results.file_name(split))["predictions"].items()}
        frame = pd.DataFrame(methods).assign(table=split.table, owner=split.test[OWNER] if by_owner else "all")
        frames.append(frame.groupby(["table", "owner"]).mean())
    return pd.concat(frames).groupby(["table", "owner"]).mean()


def log_ratios(error: Frame, base: str) -> Frame:
    """Return, for each table, the mean over its owners of the logarithm of error / error of base."""
    return np.log(error.div(error[base], axis=0)).groupby("table").mean()


def mean_and_interval(logs: Any) -> tuple[float, float, float]:
    """Return the geometric mean of ratios, given as logarithms, and its 95% bootstrap interval."""
    means = np.random.default_rng(0).choice(logs, (10_000, len(logs))).mean(axis=1)
    low, high = np.exp(np.quantile(means, [0.025, 0.975]))
    return float(np.exp(logs.mean())), low, high


def against_caucus(error: Frame, method: str, caucus: str) -> str:
    if method == caucus:
        return "1"
    return "{:.2f} ({:.2f} to {:.2f})".format(*mean_and_interval(log_ratios(error, caucus)[method]))


def wins(error: Frame, method: str, caucus: str) -> str:
    logs = log_ratios(error, caucus)[method]
    return "" if method == caucus else f"{(logs < 0).sum()} of {len(logs)}"


def markdown(rows: list[list[str]]) -> str:
    """Return a table whose heading is the first row."""
    heading, *body = rows
    return "".join(f"| {' | '.join(row)} |\n" for row in [heading, ["---"] * len(heading), *body])


def site_rows(error: Frame) -> list[list[str]]:
    rows = [["Sites with different data", "Error ÷ Caucus's", "Tables won", "Error ÷ alone",
             f"Owners above {LOSS} × alone, of {len(error)}", "Worst owner's error ÷ alone"]]
    for method, name in SITES.items():
        ratio, mean = error[method] / error["alone"], np.exp(log_ratios(error, "alone")[method].mean())
        rows.append([name, against_caucus(error, method, "caucus"), wins(error, method, "caucus"), f"{mean:.2f}",
                     "" if method == "alone" else f"{(ratio > LOSS).sum()}",
                     "" if method == "alone" else f"{ratio.max():.2f}"])
    return rows


def contest_rows(error: Frame) -> list[list[str]]:
    rows = [
        ["Competition team", "Error ÷ Caucus's", "Tables won", "Error ÷ stacking", "Worst table's error ÷ stacking"],
    ]
    for method, name in CONTEST.items():
        logs = log_ratios(error, "stacking")[method]
        rows.append([name, against_caucus(error, method, "contest"), wins(error, method, "contest"),
                     f"{np.exp(logs.mean()):.2f}", "" if method == "stacking" else f"{np.exp(logs.max()):.2f}"])
    return rows


def training_rows(error: Frame, chosen: list[Split]) -> list[list[str]]:
    cpu = {method: np.array([results.load(step, results.file_name(split))["cpu"] for split in chosen])
           for method, step in zip(TRAINING, ["caucus", "autogluon"])}
    rows = [["Training on pooled rows", "Error ÷ Caucus's", "Tables won", "Median CPU time, s",
             "Median of CPU time ÷ Caucus's"]]
    for method, name in TRAINING.items():
        rows.append([name, against_caucus(error, method, "caucus-pooled"), wins(error, method, "caucus-pooled"),
                     f"{np.median(cpu[method]):.1f}", f"{np.median(cpu[method] / cpu['caucus-pooled']):.0f}"])
    return rows


def versions() -> str:
    """Return the pinned versions. Of a package's pins, the first is that for Python 3.11."""
    found = []
    for file, names in PACKAGES.items():
        pins = re.findall(r"^([\w-]+)==(\S+)", (results.HERE / "requirements" / f"{file}.txt").read_text(), re.M)
        found += [f"{name} {dict(reversed(pins))[package]}" for package, name in names.items()]
    return ", ".join(found)


def draw(axes: Any, logs: Frame, names: dict[str, str], title: str) -> None:
    """Draw a line for each method: a dot for each table, and the mean with its interval."""
    jitter = np.random.default_rng(0).uniform(-0.22, 0.22, len(logs))
    for line, method in enumerate(names):
        mean, low, high = mean_and_interval(logs[method])
        colours = np.where(logs[method] < 0, "#d55e00", "#0072b2")
        axes.scatter(np.exp(logs[method]), line + jitter, s=14, c=colours, alpha=0.55, linewidths=0)
        axes.errorbar(mean, line, xerr=[[mean - low], [high - mean]], fmt="D", color="black", markersize=4, capsize=3)
    axes.axvline(1, color="grey", linewidth=1, zorder=0)
    axes.set_yticks(range(len(names)), [name.replace("`", "") for name in names.values()])
    axes.set_ylim(len(names) - 0.5, -0.5)
    axes.set_title(title, loc="left", fontweight="bold", fontsize=10)
    axes.spines[["top", "right"]].set_visible(False)


def plot(sites: Frame, contest: Frame) -> Figure:
    figure = Figure(figsize=(9, 5.4), layout="constrained")
    top, bottom = figure.subplots(2, sharex=True, height_ratios=[len(SITES) - 1, len(CONTEST) - 1])
    draw(top, log_ratios(sites, "caucus"), dict(list(SITES.items())[1:]), "Sites with different data")
    draw(bottom, log_ratios(contest, "contest"), dict(list(CONTEST.items())[1:]), "Competition team")
    bottom.set_xscale("log")
    bottom.xaxis.set_major_locator(FixedLocator([0.25, 0.5, 0.67, 0.8, 1, 1.25, 1.5, 2, 3, 4, 8]))
    bottom.xaxis.set_major_formatter("{x:g}")
    bottom.minorticks_off()
    bottom.set_xlabel("Squared error ÷ Caucus's. Left of 1 (orange), Caucus loses.\n"
                      "Dots are tables; diamonds are geometric means with 95% CI.")
    return figure


def main() -> None:
    chosen = results.arguments()
    sites = errors(chosen, ["caucus", "autogluon", "flower"], by_owner=True)
    contest = errors(chosen, ["contest", "stacking"], by_owner=False)
    tables = [site_rows(sites), contest_rows(contest), training_rows(sites, chosen)]
    text = "\n".join(markdown(rows) for rows in tables)
    text += f"\n{len(contest)} tables; splits per table: {len(SEEDS)}. Versions: {versions()}.\n"
    page = DOCS / "concepts/comparison.md"
    page.write_text(GENERATED.sub(lambda _: text, page.read_text(encoding="utf-8")), encoding="utf-8")
    plot(sites, contest).savefig(DOCS / "images" / "comparison.png", dpi=110)
    print("Error ÷ Caucus's, by table:", np.exp(log_ratios(sites, "caucus")).round(2).to_string(), text, sep="\n\n")


if __name__ == "__main__":
    main()
