"""Rewrites the serving figures of docs/concepts/comparison.md from the cached results."""
import re
import statistics

import results

PAGE = results.HERE.parents[1] / "docs" / "concepts" / "comparison.md"
GENERATED = re.compile(r"(?<=<!-- serving: begin -->\n).*(?=<!-- serving: end -->)", re.DOTALL)
METHODS = {
    "onnx": "Caucus, ONNX file",
    "share": "Caucus, `caucus.share`",
    "mlserver": "MLServer",
    "batching": "MLServer, adaptive batching",
}


def table() -> list[list[str]]:
    """Each cell compares a method's best setting with the setting of MLServer against which it does worst."""
    rounds = results.load("serving", "rounds.json")

    def medians(method: str, measure: str) -> dict[str, float]:
        return {name: statistics.median(run[measure] for run in runs)
                for name, runs in rounds.items() if name.split(":")[0] == method}

    def paired(name: str, rival: str, measure: str) -> float:
        return float(statistics.median(a[measure] / b[measure] for a, b in zip(rounds[name], rounds[rival])))

    def speed(method: str, measure: str) -> str:
        rivals = medians("mlserver", measure) | medians("batching", measure)
        ratio = max(min(paired(name, rival, measure) for rival in rivals) for name in medians(method, measure))
        return f"{ratio:.0f}" if ratio >= 10 else f"{ratio:.2f}"

    rows = [["Server", "Throughput as a multiple of MLServer's best, 1 connection", "The same, 32 connections",
             "CPU ms per request", "Memory, MiB"], ["---"] * 5]
    for method, name in METHODS.items():
        rows.append([name, speed(method, "single"), speed(method, "many"),
                     f"{min(medians(method, 'cpu ms').values()):.2f}", f"{min(medians(method, 'MiB').values()):.0f}"])
    return rows


def main() -> None:
    bulk = statistics.median(results.load("serving", "bulk.json")["ratios"])
    pins = (results.HERE / "requirements" / "serving.txt").read_text()
    version = re.findall(r"^mlserver==(\S+)", pins, re.M)[0]
    text = "".join(f"| {' | '.join(row)} |\n" for row in table())
    text += f"\nMLServer has version {version}. With three LightGBM members, `Classifier.predict` on "
    text += f"100,000 × 30 values takes {bulk:.1f} times the CPU time of calling them directly.\n"
    PAGE.write_text(GENERATED.sub(lambda _: text, PAGE.read_text(encoding="utf-8")), encoding="utf-8")
    print(text)


if __name__ == "__main__":
    main()
