"""Throughput, CPU time and memory of Caucus and MLServer, for the same random forest and the same requests."""
import contextlib
import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import joblib
import numpy as np
import psutil
from skl2onnx import to_onnx
from sklearn.datasets import make_classification
from sklearn.ensemble import RandomForestClassifier

import load
import processes
import results
from processes import Server
from splits import Array

PATH = "/v2/models/forest/infer"
CONNECTIONS = 32
ROUNDS = 5
SECONDS = 1.5  # of one run
WORKERS = [0, 1]  # MLServer's parallel_workers: inference in the server's process, or its default
BATCH_SECONDS = [0.005, 0.05]  # MLServer's max_batch_time

SHARE = """
import signal, sys, caucus, joblib
model, x, y = joblib.load("model.joblib"), *joblib.load("rows.joblib")
caucus.share(model, x, y, name="forest", listen=sys.argv[1], nearby=False, held_out=False)
signal.pause()
"""


def mlserver(home: Path, workers: int, batch_seconds: float) -> contextlib.AbstractContextManager[Server]:
    """Run MLServer without its access log and metrics. With batch_seconds 0, it does not batch."""
    port = processes.free_port()
    folder = home / str(port)
    folder.mkdir()
    (folder / "settings.json").write_text(json.dumps({
        "host": "127.0.0.1", "http_port": port, "grpc_port": 0, "metrics_endpoint": None, "debug": False,
        "parallel_workers": workers,
    }))
    (folder / "model-settings.json").write_text(json.dumps({
        "name": "forest", "implementation": "mlserver_sklearn.SKLearnModel",
        "parameters": {"uri": str(home / "model.joblib")},
        "max_batch_size": CONNECTIONS if batch_seconds else 0, "max_batch_time": batch_seconds,
    }))
    return processes.serve(["mlserver", "start", str(folder)], home, port, "/v2/models/forest/ready")


def servers(home: Path) -> dict[str, contextlib.AbstractContextManager[Server]]:
    """Return the servers by name. Names that differ only after a colon are settings of one method."""
    port = processes.free_port()
    (home / "onnx").mkdir()
    found: dict[str, contextlib.AbstractContextManager[Server]] = {
        "onnx": processes.node(home / "onnx", "forest", str(home / "model.onnx")),
        "share": processes.serve([sys.executable, "-c", SHARE, f"127.0.0.1:{port}"], home, port, "/readyz"),
    }
    for workers in WORKERS:
        found[f"mlserver: {workers} workers"] = mlserver(home, workers, 0)
        for seconds in BATCH_SECONDS:
            found[f"batching: {workers} workers, {seconds} s"] = mlserver(home, workers, seconds)
    return found


def body(row: Array) -> dict[str, Any]:
    return {"inputs": [{"name": "X", "shape": [1, len(row)], "datatype": "FP32", "data": row.tolist()}]}


def family(server: Server) -> list[psutil.Process]:
    parent = psutil.Process(server.pid)
    return [parent, *parent.children(recursive=True)]


def cpu_seconds(server: Server) -> float:
    return float(sum(process.cpu_times().user + process.cpu_times().system for process in family(server)))


def one_round(server: Server, bodies: list[Any]) -> dict[str, float]:
    """Return requests per second on one connection and on many; for many, also the CPU time and the memory."""
    count, seconds = load.run(server.port, PATH, bodies, 1, SECONDS)
    single, before = count / seconds, cpu_seconds(server)
    count, seconds = load.run(server.port, PATH, bodies, CONNECTIONS, SECONDS)
    return {
        "single": single,
        "many": count / seconds,
        "cpu ms": 1000 * (cpu_seconds(server) - before) / count,
        "MiB": sum(process.memory_info().rss for process in family(server)) / 2**20,
    }


def measure(home: Path) -> results.Result:
    x, y = make_classification(2000, n_features=20, n_informative=10, random_state=0)
    train, test = np.split(x.astype(np.float32), 2)
    model = RandomForestClassifier(random_state=0).fit(train, y[:len(train)])
    joblib.dump(model, home / "model.joblib")
    joblib.dump((train, y[:len(train)]), home / "rows.joblib")
    (home / "model.onnx").write_bytes(to_onnx(model, train[:1]).SerializeToString())
    bodies = [body(row) for row in test]
    with contextlib.ExitStack() as stack:
        running = {name: stack.enter_context(server) for name, server in servers(home).items()}
        for name, server in running.items():
            predicted = [int(server.call(PATH, request)["outputs"][0]["data"][0]) for request in bodies[:20]]
            if predicted != model.predict(test[:20]).tolist():
                raise RuntimeError(f"{name} predicts {predicted}, and the model {model.predict(test[:20])}")
            load.run(server.port, PATH, bodies, CONNECTIONS, 0.5)  # warm-up
        rounds: results.Result = {name: [] for name in running}
        for number in range(1, ROUNDS + 1):  # interleaved, so that a change of load hits all servers alike
            for name, server in running.items():
                rounds[name].append(one_round(server, bodies))
            print(f"serving {number}/{ROUNDS}", flush=True)
    return rounds


def measure_bulk(home: Path) -> results.Result:
    command = [sys.executable, str(results.HERE / "bulk.py")]
    return {"ratios": json.loads(subprocess.check_output(command, cwd=home, env=processes.environment(home)))}


if __name__ == "__main__":
    for file, method in ("rounds.json", measure), ("bulk.json", measure_bulk):
        path = results.folder("serving") / file
        if not path.exists():
            with tempfile.TemporaryDirectory() as folder:
                results.save(path, method(Path(folder)))
    results.publish("serving")
