"""Does each job through each interface, with tables of one shape in the current directory."""
import contextlib
import functools
import io
import pathlib
from collections.abc import Callable, Collection
from typing import Any

import caucus
import reference
from nodes import Node, run
from tables import TARGET, Shape, make_table
from usage import Usage, measure

JOBS = ("train", "predict", "evaluate", "label", "explain", "compare", "pack", "join")
REFERENCE = "scikit-learn"
MODEL_FILE = "CLI, model file"
PREDICTED_PER_TRAINING_ROW = 5

Results = dict[tuple[str, str], Usage]  # by job and interface


class Session:
    """Ana trains a model. Bo and Cy join her with linear ones, and she asks that team. Then Di joins from Python."""

    def __init__(self, shape: Shape, jobs: Collection[str], model: str, extension: str) -> None:
        self.shape = shape
        self.jobs = jobs
        self.model = model
        self.extension = extension
        self.results: Results = {}

    def run(self) -> Results:
        self.train_alone()
        with contextlib.ExitStack() as stack:
            ana = self.serve(stack)
            if set(self.jobs) != {"train"}:
                self.join(stack, ana)
                self.predict(ana)
                self.score(ana)
                self.time("compare", "CLI", lambda: ana.run("compare"))
                self.time("compare", "HTTP", lambda: ana.ask("GET /compare"))
                self.time("pack", "CLI", lambda: ana.run("pack", "team.caucus"))
                self.time("pack", "HTTP", lambda: ana.ask("GET /pack"))
                self.share(stack, ana)
        return self.results

    def time(self, job: str, interface: str, work: Callable[[], object], is_needed: bool = False) -> None:
        """Measure the work if its job is selected. Otherwise skip it, unless later jobs need it."""
        if job in self.jobs:
            self.results[job, interface] = measure(work, includes_self=interface in ("Python", REFERENCE))
        elif is_needed:
            work()

    def write(self, name: str, seed: int) -> str:
        """Write a labelled table, and return its file."""
        return self.save(make_table(self.shape, self.shape.rows, seed), name)

    def save(self, table: Any, name: str) -> str:
        file = f"{name}.{self.extension}"
        write = table.to_parquet if self.extension == "parquet" else table.to_csv
        write(file, index=False)
        return file

    @functools.cached_property
    def new_file(self) -> str:
        table = make_table(self.shape, PREDICTED_PER_TRAINING_ROW * self.shape.rows, seed=5)
        return self.save(table.drop(columns=TARGET), "new")

    def train_alone(self) -> None:
        file = self.write("ana", seed=1)
        new = self.new_file
        is_needed = "predict" in self.jobs
        fit = functools.cache(lambda: reference.fit(reference.blend(self.shape), reference.read(file)))
        command = "train", file, "--label", TARGET, "--model", self.model, "--save", "ana.model"
        self.time("train", REFERENCE, fit, is_needed)
        self.time("train", "CLI", lambda: run(*command), is_needed)
        self.time("predict", REFERENCE, lambda: reference.predict(fit(), new))
        self.time("predict", MODEL_FILE, lambda: run("consensus", "ana.model", new, "--save", "alone.csv"))

    def serve(self, stack: contextlib.ExitStack) -> Node:
        ana = Node(stack, "ana")
        file = pathlib.Path(f"ana.{self.extension}")

        def train() -> None:
            ana.ask(f"PUT /files/{file}", file.read_bytes())
            ana.ask("PATCH /settings", {"data": file.name, "label": TARGET, "model": self.model})
            ana.settle(members=1)

        self.time("train", "HTTP", train, is_needed=True)
        return ana

    def join(self, stack: contextlib.ExitStack, ana: Node) -> None:
        link = ana.ask("GET /members")["join_link"]
        flags = "--label", TARGET, "--model", "linear"
        file = self.write("bo", seed=2)

        def join_bo() -> None:
            Node(stack, "bo", file, link, "--lend", *flags)
            ana.settle(members=2)

        def join_cy() -> None:
            cy.ask("PATCH /settings", {"join": link})
            ana.settle(members=3)

        self.time("join", "CLI", join_bo, is_needed=True)
        cy = Node(stack, "cy", self.write("cy", seed=3), *flags)
        cy.settle(members=1)
        self.time("join", "HTTP", join_cy, is_needed=True)

    def predict(self, ana: Node) -> None:
        X = reference.read(self.new_file)
        team = (caucus.Regressor if self.shape.is_regression else caucus.Classifier)(ana.page, quorum=3)

        def post() -> None:
            table = ana.ask(f"POST /table/{self.new_file}", pathlib.Path(self.new_file).read_bytes())
            ana.ask("POST /consensus/table", table)

        self.time("predict", "CLI", lambda: ana.run("consensus", self.new_file, "--save", "team.csv", "--quorum=3"))
        self.time("predict", "HTTP", post)
        self.time("predict", "Python", lambda: team.predict(X))

        row = X.iloc[0].dropna().to_dict()
        values = [f"{name}={value}" for name, value in row.items()]
        self.time("explain", "CLI", lambda: ana.run("consensus", "--why", *values))
        self.time("explain", "HTTP", lambda: ana.ask("POST /consensus", {"features": row, "why": True}))
        self.time("explain", "Python", lambda: team.explain(X[:1]))

    def score(self, ana: Node) -> None:
        """Evaluate and label. Each interface gets other rows, since the node remembers votes."""
        file = self.write("test", seed=6)
        self.time("evaluate", "CLI", lambda: ana.run("evaluate", file))
        upload = pathlib.Path(self.write("upload", seed=7))
        self.time("evaluate", "HTTP", lambda: ana.ask(f"POST /evaluate/{upload}", upload.read_bytes()))
        X = make_table(self.shape, self.shape.rows, seed=8)
        y = X.pop(TARGET)
        self.time("evaluate", "Python", lambda: caucus.Node(ana.page).evaluate(X, y))

        def label_file() -> None:
            ana.run("label", file)
            ana.settle(members=3)

        def label_upload() -> None:
            ana.ask(f"POST /labels/table/{upload}", upload.read_bytes())
            ana.settle(members=3)

        self.time("label", "CLI", label_file)
        self.time("label", "HTTP", label_upload)

    def share(self, stack: contextlib.ExitStack, ana: Node) -> None:
        if "join" not in self.jobs:
            return
        table = make_table(self.shape, self.shape.rows, seed=4)
        model = reference.fit(reference.linear(self.shape), table)
        y = table.pop(TARGET)
        link = ana.ask("GET /members")["join_link"]

        def join_di() -> None:
            with contextlib.redirect_stdout(io.StringIO()):
                di = caucus.share(model, table, y, name="di", join=link, listen="127.0.0.1:0", nearby=False)
                stack.enter_context(di).evaluate()  # waits for the cross-validation
            ana.settle(members=4)

        self.time("join", "Python", join_di)
