"""Compares the cost of each grown shape with that of the usual one."""
from jobs import JOBS, MODEL_FILE, REFERENCE, Results

USUAL = "usual"
# Ten times the classes are ten times the probabilities, so they count as cells.
LIMITS = {"rows": 15, "columns": 15, "classes": 15, "categories": 3, "words": 3}
FLOOR = 0.1  # CPU seconds. A cheaper usual job counts as this, since the clock ticks 100 times a second


class Report:
    def __init__(self, command_start_up: float, python_start_up: float) -> None:
        self.command_start_up = command_start_up
        self.python_start_up = python_start_up
        self.shapes: dict[str, Results] = {}

    def start_up(self, job: str, interface: str) -> float:
        """Return the CPU seconds that a job spends on starting processes."""
        if (job, interface) == ("join", "Python"):  # it starts a node, and a Python process that cross-validates
            return self.command_start_up + self.python_start_up
        return self.command_start_up if interface.startswith("CLI") else 0

    def ratio(self, shape: str, job: str, interface: str) -> float:
        start_up = self.start_up(job, interface)
        usual = self.shapes[USUAL][job, interface].seconds - start_up
        grown = self.shapes[shape][job, interface].seconds - start_up
        return max(grown, 0) / max(usual, FLOOR)

    def add(self, shape: str, results: Results) -> None:
        """Print the results of a shape. The usual one comes first."""
        self.shapes[shape] = results
        print(f"\n{shape if shape == USUAL else f'ten times the {shape}'}")
        for job, interface in sorted(results, key=lambda cell: JOBS.index(cell[0])):
            usage = results[job, interface]
            ratio = "" if shape == USUAL else f"{self.ratio(shape, job, interface):6.1f} times"
            print(f"  {job:9}{interface:16}{usage.seconds:7.2f} s{usage.megabytes:6.0f} MB{ratio}", flush=True)

    def ratios(self, shape: str, job: str) -> dict[str, float]:
        """Return the ratio of each of Caucus's interfaces."""
        interfaces = [interface for name, interface in self.shapes[shape] if name == job and interface != REFERENCE]
        return {interface: self.ratio(shape, job, interface) for interface in interfaces}

    def failures(self) -> list[str]:
        return [
            f"{job} ({interface}) with ten times the {shape}: {ratio:.1f} times the cost, and the limit is {limit}"
            for shape, limit in LIMITS.items() if shape in self.shapes
            for job in JOBS
            for interface, ratio in self.ratios(shape, job).items() if ratio > limit
        ]

    def print_summary(self) -> None:
        """Print the tables of docs/reference/benchmarks.md."""
        grown = [shape for shape in self.shapes if shape != USUAL]
        worst = [["Limit", *(str(LIMITS[shape]) for shape in grown)]]
        for job in JOBS:
            if any(name == job for name, _ in self.shapes[USUAL]):
                cells = [f"{max(self.ratios(shape, job).values()):.1f}" for shape in grown]
                worst.append([job.capitalize(), *cells])
        print_table(["Ten times the", *map(str.capitalize, grown)], worst)

        costs = []
        for job, own in ("train", "CLI"), ("predict", MODEL_FILE):
            for interface, title in (own, "Caucus"), (REFERENCE, REFERENCE):
                if (job, interface) in self.shapes[USUAL]:
                    usages = [results[job, interface] for results in self.shapes.values()]
                    cells = [f"{usage.seconds:.1f} / {usage.megabytes:.0f}" for usage in usages]
                    costs.append([f"{job.capitalize()}, {title}", *cells])
        print_table(["CPU seconds / MB", *map(str.capitalize, self.shapes)], costs)


def print_table(header: list[str], rows: list[list[str]]) -> None:
    if rows:
        print()
        for cells in header, ["---"] * len(header), *rows:
            print(f"| {' | '.join(cells)} |")
