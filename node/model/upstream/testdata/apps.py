"""Small apps of FastAPI and Flask, as tutorials teach them. It prints the URL of each, and ends with its input."""

import base64
import enum
import io
import json
import logging
import socket
import sys
import threading
from collections.abc import Callable
from typing import Any, Literal, Optional

import flask
import uvicorn
from fastapi import Body, FastAPI, Form, Header, HTTPException, Query, UploadFile
from flask import request
from PIL import Image
from pydantic import BaseModel, Field
from werkzeug.serving import make_server

NAMES = ["setosa", "versicolor", "virginica"]
View = Callable[..., Any]
urls = {}


def kind(petal_length: Any) -> int:
    return (float(petal_length) > 2.5) + (float(petal_length) > 5)


def with_fastapi(path: str = "/predict", method: str = "POST") -> Callable[[View], None]:
    def serve(view: View) -> None:
        app, port = FastAPI(), socket.create_server(("127.0.0.1", 0))
        port.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # else each answer takes 40 ms
        app.add_api_route(path, view, methods=[method])
        server = uvicorn.Server(uvicorn.Config(app, log_config=None, loop="asyncio"))
        threading.Thread(target=server.run, args=([port],), daemon=True).start()
        urls[view.__name__] = f"http://127.0.0.1:{port.getsockname()[1]}"

    return serve


def with_flask(path: str = "/predict", method: str = "POST", home: str = "Hello") -> Callable[[View], None]:
    def serve(view: View) -> None:
        app = flask.Flask(view.__name__)
        app.add_url_rule(path, view_func=view, methods=[method])
        app.add_url_rule("/", "home", lambda: home)
        server = make_server("127.0.0.1", 0, app, threaded=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        urls[view.__name__] = f"http://127.0.0.1:{server.server_port}"

    return serve


class Flower(BaseModel):
    sepal_length: float = Field(gt=0, lt=10)
    sepal_width: float
    petal_length: float
    petal_width: float
    comment: Optional[str] = None


class Gender(str, enum.Enum):
    male = "male"
    female = "female"


class Limited(BaseModel):
    Pclass: int = Field(ge=1, le=3)
    Sex: Gender
    Age: float = Field(30, gt=10, le=100)


class Chosen(BaseModel):
    Age: Optional[int] = None
    Sex: Literal["male", "female"]
    Pclass: Literal[1, 2, 3]


class Free(BaseModel):
    Pclass: int
    Sex: str
    Age: float = 30


class Features(BaseModel):
    features: list[float]
    explain: bool = False


logging.disable()


@with_fastapi()
def request_body(flower: Flower, threshold: float = 0.5) -> Any:
    return {"species": NAMES[kind(flower.petal_length)], "input": flower}


@with_fastapi()
def list_of_rows(flowers: list[Flower]) -> Any:
    return {"predictions": [kind(flower.petal_length) for flower in flowers]}


@with_fastapi()
def embedded_body(flower: Flower = Body(embed=True)) -> Any:
    return {"predicted_name": NAMES[kind(flower.petal_length)], "model_version": 1}


@with_fastapi()
def list_field(row: Features) -> Any:
    return json.dumps({"class": kind(row.features[2])})


@with_fastapi(method="GET")
def query_list(x: list[float] = Query()) -> Any:
    return kind(x[2])


@with_fastapi("/flower")
def other_path(flower: Flower) -> Any:
    return f"The flower is {NAMES[kind(flower.petal_length)]}"


@with_fastapi()
def numeric_validations(p: Limited) -> Any:
    return {"Survived": int(p.Sex == "female")}


@with_fastapi("/v1/titanic_prediction")
def literals(p: Chosen) -> Any:
    return {"survived": p.Sex == "female", "survival_probability": 0.5}


@with_fastapi()
def free_text(p: Free) -> Any:
    return {**p.dict(), "Survived": {"male": 0, "female": 1}[p.Sex]}


@with_fastapi()
def handling_errors(p: Free) -> Any:
    if p.Sex not in ("male", "female"):
        raise HTTPException(400, "Sex is male or female")
    return {"prediction": int(p.Sex == "female")}


@with_fastapi(method="GET")
def query_parameters(Sex: Gender, Pclass: int = Query(ge=1, le=3), Age: float = 30) -> Any:
    return {"Survived": int(Sex == "female")}


@with_fastapi()
def form_data(Sex: Gender = Form(), Pclass: int = Form(), Age: float = Form(30)) -> Any:
    return {"Survived": int(Sex == "female")}


@with_fastapi()
def required_age(Sex: Gender = Body(), Pclass: int = Body(), Age: float = Body()) -> Any:
    return {"Survived": int(Sex == "female")}


@with_fastapi()
def request_files(file: UploadFile) -> Any:
    return {"prediction": "cat"}


@with_fastapi()
def header_key(flower: Flower, x_key: str = Header("")) -> Any:
    raise HTTPException(401, "Invalid API key")


@with_fastapi()
def crash(flower: Flower) -> Any:
    return {"prediction": object()}  # as with numpy.int64


@with_flask()
def json_values() -> Any:
    return {"prediction": kind(list(request.get_json(force=True).values())[2])}


@with_flask()
def json_data() -> Any:
    return flask.jsonify(result=[kind(request.get_json(force=True)["data"][2])])


@with_flask(method="GET")
def plain_text() -> Any:
    return NAMES[kind(request.args["petal_length"])]


@with_flask()
def form_values() -> Any:
    return {"flower": NAMES[kind(list(request.form.values())[2])]}


@with_flask()
def errors_as_text() -> Any:
    try:
        return str([kind(request.get_json(force=True)["input"][2])])
    except Exception as e:
        return str(e)


@with_flask()
def json_defaults() -> Any:
    p = request.get_json(force=True)
    return {"Survived": int(float(p.get("Age", 30)) < 10 or p["Sex"] == "female")}


@with_flask()
def template() -> Any:
    return f"<p>It is {NAMES[kind(list(request.form.values())[2])]}</p>"


@with_flask(home='<html><form action="/predict" method="post"><input name="pl"></form></html>')
def template_with_names() -> Any:
    return f"<p>It is {NAMES[kind(request.form['pl'])]}</p>"


@with_flask()
def own_names() -> Any:
    return {"prediction": kind(request.get_json(force=True)["pl"])}


@with_flask("/predict/")
def trailing_slash() -> Any:
    return {"prediction": kind(request.get_json(force=True)["petal_length"])}


class Photo(BaseModel):
    leaf_photo: str


def scores_of(file: bytes) -> dict[str, float]:
    red, green, blue, *_ = Image.open(io.BytesIO(file)).convert("RGB").getpixel((0, 0))
    return {name: (x + 1) / (red + green + blue + 3) for name, x in [("red", red), ("green", green), ("blue", blue)]}


def ranking(file: bytes) -> list[tuple[str, float]]:
    return sorted(scores_of(file).items(), key=lambda pair: -pair[1])


@with_flask()
def base64_json() -> Any:
    return {"label": ranking(base64.b64decode(request.get_json()["image"]))[0][0]}


@with_flask()
def data_url() -> Any:
    return {"label": ranking(base64.b64decode(request.get_json()["img"].split(",")[1]))[0][0]}


@with_fastapi()
def base64_model(photo: Photo) -> Any:
    return ranking(base64.b64decode(photo.leaf_photo))


@with_flask()
def my_image() -> Any:
    return ranking(request.files["my_image"].read())[0][0]


@with_flask()
def top_two() -> Any:
    best = ranking(request.files["image"].read())[:2]
    return {"success": True, "predictions": [{"label": name, "probability": p} for name, p in best]}


@with_fastapi()
def unsorted_scores(file: UploadFile) -> Any:
    return [{"name": name, "score": p} for name, p in scores_of(file.file.read()).items()]


@with_fastapi()
def ranked_names(file: UploadFile) -> Any:
    return {"top3": [name for name, _ in ranking(file.file.read())]}


print(json.dumps(urls), flush=True)
sys.stdin.read()
