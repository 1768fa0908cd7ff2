"""KServe, with the usual ways in which a predictor reads its request."""
import asyncio
from collections.abc import Callable
from typing import Any

import kserve
import pandas as pd
import uvicorn
from kserve.utils.utils import get_predict_input, get_predict_response

import loans


class Predictor(kserve.Model):
    def __init__(self, name: str, model: Any, read: Callable[[Any], Any]) -> None:
        super().__init__(name)
        self.model = model
        self.read = read
        self.ready = True

    def predict(self, payload: Any, headers: Any = None) -> Any:
        return get_predict_response(payload, self.model.predict(self.read(payload)).tolist(), self.name)


class LoopbackConfig(uvicorn.Config):
    """KServe has no setting for its host, and would listen on all interfaces."""

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **{**options, "host": "127.0.0.1"})


uvicorn.Config = LoopbackConfig
asyncio.set_event_loop(asyncio.new_event_loop())  # KServe expects one, and Python no longer makes it
mixed = loans.fit()
kserve.ModelServer(http_port=loans.port(), enable_grpc=False).start([
    Predictor("numbers", loans.fit("numbers"), lambda payload: payload.inputs[0].as_numpy()),
    Predictor("records", mixed, lambda payload: pd.DataFrame(payload["instances"])),
    Predictor("mixed", mixed, get_predict_input),
])
