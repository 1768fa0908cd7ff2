"""MLServer, with two scikit-learn models and no metadata."""
import json
import os
from pathlib import Path

import joblib

import loans

for name in ["mixed", "numbers"]:
    Path(name).mkdir()
    joblib.dump(loans.fit(name), f"{name}/model.joblib")
    model = {"name": name, "implementation": "mlserver_sklearn.SKLearnModel", "parameters": {"uri": "./model.joblib"}}
    Path(name, "model-settings.json").write_text(json.dumps(model))
Path("settings.json").write_text(json.dumps({
    "parallel_workers": 0, "host": "127.0.0.1", "http_port": loans.port(), "grpc_port": 0, "metrics_endpoint": None,
}))
os.execvp("mlserver", ["mlserver", "start", "."])
