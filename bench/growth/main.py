"""Print how the CPU time and the memory of each job grow with its table, and fail if one grows too fast.

It needs Linux, the caucus package, and CAUCUS_BIN.
"""
import argparse
import contextlib
import os
import subprocess
import sys
import tempfile
import warnings

from jobs import JOBS, Results, Session
from nodes import run
from report import LIMITS, USUAL, Report
from tables import Shape
from usage import adopt_orphans, measure, median

IMPORTS = "import pandas, sklearn.linear_model"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("only", nargs="*", choices=[*JOBS, *LIMITS], help="jobs and shapes; by default all")
    parser.add_argument("--model", default="auto", help="the first member's model type")
    parser.add_argument("--regression", action="store_true", help="predict a number")
    parser.add_argument("--persons", action="store_true", help="add a person column, with five rows per person")
    parser.add_argument("--parquet", action="store_true", help="write Parquet instead of CSV")
    return parser.parse_args()


def main(arguments: argparse.Namespace) -> None:
    jobs = [job for job in JOBS if job in arguments.only] or list(JOBS)
    dimensions = [name for name in LIMITS if name in arguments.only] or list(LIMITS)
    usual = Shape(is_regression=arguments.regression, has_persons=arguments.persons)

    def run_session(shape: Shape) -> Results:
        with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
            os.environ["CAUCUS_STATE_DIR"] = os.path.join(folder, "state")
            return Session(shape, jobs, arguments.model, "parquet" if arguments.parquet else "csv").run()

    # Without cached bytecode, each Python process compiles scikit-learn, which takes far longer than the usual job.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    adopt_orphans()
    sessions = [run_session(usual) for _ in range(3)]  # short jobs vary, and Python imports some modules on first use
    command = measure(lambda: run("version"), includes_self=False)
    python = measure(lambda: subprocess.check_call([sys.executable, "-c", IMPORTS]), includes_self=False)
    report = Report(command.seconds, python.seconds)
    report.add(USUAL, {cell: median(session[cell] for session in sessions) for cell in sessions[0]})
    for dimension in dimensions:
        report.add(dimension, run_session(usual.grown(dimension)))
    report.print_summary()
    if failures := report.failures():
        sys.exit("\n".join(["", "grows too fast:", *failures]))


if __name__ == "__main__":
    warnings.simplefilter("ignore")  # the team's notes on the made-up tables
    main(parse_arguments())
