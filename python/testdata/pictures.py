"""One team of pictures: a model of Caucus, a Flask app, a FastAPI app and a function in a notebook."""

import csv
import io
import json
import logging
import os
import random
import re
import shutil
import socket
import subprocess
import threading
import time
import warnings

import fastapi
import flask
import numpy as np
import uvicorn
import werkzeug.serving
from PIL import Image, ImageDraw

import caucus

LABELS = ["blue", "green", "red"]
PLACE = b"52.5163 N 13.3777 E"
random.seed(1)


def draw(label, side=64):
    image, at = Image.new("RGB", (side, side), "white"), random.uniform(0, 0.3) * side
    bottom = random.uniform(0.7, 1) * side
    ImageDraw.Draw(image).ellipse([at, random.uniform(0, 0.3) * side, at + 0.6 * side, bottom], label)
    return image


def save(image, path, **how):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    image.save(path, **how)
    return path


def run(*words):
    done = subprocess.run(["caucus", *words], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    assert "(look" not in done.stdout + done.stderr, done.stdout + done.stderr
    return done.stdout + done.stderr


def serve(name, *words):
    command = ["caucus", "serve", "--child", "--name", name, *words, "--join", notebook.join_link]
    child = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    return child, json.loads(child.stdout.readline())["page"]


def colours(image):
    """Return logits in the order of LABELS. It fails unless the picture has three channels."""
    seen.append(image)
    red, green, blue = np.asarray(image, float).mean((0, 1))
    return np.array([blue, green, red]) / 20


def label_of(file):
    uploads.append(file)
    return LABELS[colours(Image.open(io.BytesIO(file)).convert("RGB")).argmax()]


seen, uploads = [], []
for label in LABELS:
    for i, ending in enumerate(["JPG", "png", "gif", "webp", "bmp"] * 4):
        save(draw(label), f"photos/{'test' if i >= 15 else 'train'}/{label}/{i}.{ending}")
for name, content in ("test/red/.DS_Store", b""), ("test/red/broken.jpg", b"\xff\xd8\xff"), ("train/red/cut.png", b""):
    with open("photos/" + name, "wb") as file:
        file.write(content)

logging.getLogger("werkzeug").setLevel(logging.ERROR)
small = flask.Flask("small")
small.post("/predict")(lambda: {"class_name": label_of(flask.request.files["image"].read())})
small_server = werkzeug.serving.make_server("127.0.0.1", 0, small, threaded=True)
threading.Thread(target=small_server.serve_forever, daemon=True).start()

fast, fast_port = fastapi.FastAPI(), socket.create_server(("127.0.0.1", 0))


@fast.post("/predict")
def predict(leaf: fastapi.UploadFile):
    return {"filename": leaf.filename, "prediction": label_of(leaf.file.read())}


fast_server = uvicorn.Server(uvicorn.Config(fast, log_level="error"))
threading.Thread(target=fast_server.run, args=([fast_port],), daemon=True).start()

notebook = caucus.share(colours, "photos/", name="notebook")
children = [
    serve("flask", "--upstream", f"127.0.0.1:{small_server.server_port}"),  # it takes the labels of its team
    serve("fastapi", "--upstream", f"127.0.0.1:{fast_port.getsockname()[1]}", "photos/"),
    serve("own", "photos/", "--model", "auto", "--lend"),
]
own = ["--node", children[-1][1]]


def votes(path):
    reply = json.loads(run("consensus", path, "--json", "--quorum", "1", *own))
    return {vote["name"]: vote.get("label") or vote["reason"] for vote in reply["votes"]}, reply


# All four vote, on each kind of file.
everybody = dict.fromkeys(["own", "fastapi", "flask", "notebook"], "green")
end = time.time() + 60
while (got := votes("photos/test/green/16.png")[0]) != everybody:
    assert time.time() < end, got
green = draw("green")
for path in [
    save(green.convert("CMYK"), "new/cmyk.jpg"),
    save(green.convert("RGBA").rotate(30), "new/transparent.png"),
    save(green, "new/progressive.jpeg", progressive=True),
    save(green, "new/lossless.webp", lossless=True),
    save(draw("green", 1500), "new/large.jpg"),
]:
    assert votes(path)[0] == everybody, (path, votes(path)[0])
assert seen[-1].size == (1024, 1024)

# A model says what it says when it is asked directly.
for path, off in ("new/progressive.jpeg", 1e-6), ("new/lossless.webp", 1e-6), ("photos/test/red/18.webp", 0.02):
    powers = np.exp(colours(Image.open(path)))
    (vote,) = [vote for vote in votes(path)[1]["votes"] if vote["name"] == "notebook"]
    shares = [vote["probabilities"][label] for label in LABELS]
    assert np.allclose(shares, powers / powers.sum(), atol=off), (path, vote)

# Apps get a picture upright, and without its place.
tags = Image.Exif()
tags[0x0112], tags[0x010E] = 6, PLACE.decode()
for path in "new/tagged.jpg", "new/tagged.webp", "new/tagged.png":
    votes(save(green.resize((80, 40)), path, exif=tags.tobytes()))
    assert seen[-1].size == (40, 80), path
assert not any(PLACE in file for file in uploads)

# Folders, and tables that name pictures.
said = run("evaluate", "photos/", *own)
assert all(re.search(rf"{name} +100%", said) for name in everybody), said
assert "15 rows" in said and "broken.jpg is skipped: it is damaged" in said, said
assert "without a target" not in said, said
run("consensus", "new/", "--save", "out.csv", *own)
with open("out.csv") as file:
    rows = list(csv.DictReader(file))
assert len(rows) == 8 and {row["flask"] for row in rows} == {"green"} and rows[0]["picture"] == "new/cmyk.jpg", rows
with open("train.csv", "w") as file:
    file.write("id,colour\n")
    for i in range(30):
        file.write(f"p{i},{LABELS[i % 3]}\n")
        save(draw(LABELS[i % 3]), f"train_images/p{i}.png")
assert "the class of an image" in run("train", "train.csv", "--save", "contest.model")
assert "p4,green,green" in run("consensus", "contest.model", "train.csv")
os.mkdir("lists")
with open("lists/outside.csv", "w") as file:
    file.write("picture,colour\n../train_images/p4.png,green\n")
assert "p4.png,green,green" in run("consensus", "contest.model", "lists/outside.csv")
assert "p4.png,green,green" in run("consensus", "--here", "lists/outside.csv", *own)
for command in "consensus", "evaluate", "label":
    refused = subprocess.run(["caucus", command, "lists/outside.csv", *own], capture_output=True, text=True)
    assert "outside its folder" in refused.stderr, refused
assert "15 labelled rows" in run("label", "photos/test", *own)
run("pack", "team.caucus", *own)
assert run("consensus", "team.caucus", "new/cmyk.jpg").startswith("green")
assert "need tabular data" in run("consensus", "new/cmyk.jpg", "--why", *own)
for command in "compare", "members", "privacy", "doctor", "weights":
    run(command, *own)


# What a function may return, with folders that are numbers. The shade of grey tells the folder.
def shaded(folder, names):
    for name in names:
        for i in range(6):
            save(Image.new("RGB", (16, 16 + i), (20 * int(name),) * 3), f"{folder}/{name}/{i}.png")
    return sorted(names), [f"{folder}/{name}/0.png" for name in names]


def check(function, folder, paths, expected, **settings):
    with warnings.catch_warnings(record=True) as told:
        warnings.simplefilter("always")
        with caucus.share(function, folder, name=f"shades{random.getrandbits(32)}", **settings) as node:
            got = [str(label) for label in caucus.Classifier(node).predict(paths)]
    assert expected is None or got == expected, (got, expected)
    return " ".join(str(warning.message) for warning in told)


shade = lambda image: str(image.getpixel((0, 0))[0] // 20)
for names in [str(i) for i in range(1, 13)], ["1", "2", "3"]:
    as_text, paths = shaded(f"shades{len(names)}", names)
    index = lambda image: as_text.index(shade(image)) if shade(image) in names else 0
    for function, labels in [
        (lambda image: np.eye(len(names))[index(image)], None),
        (index, None),
        (index, as_text),
        (lambda image: int(shade(image)), names),
        (lambda image: (np.int64(index(image)), np.float32(0.93)), None),
        (lambda image: [(shade(image), 0.9), (as_text[index(image) - 1], 0.1)], None),
    ]:
        assert "Check its class order" not in check(function, f"shades{len(names)}", paths, names, labels=labels)
said = check(lambda image: str(int(shade(image)) % 3 + 1), "shades3", paths, None)
assert "Check its class order" in said and "labels=" in said, said
for labels in names, [1, 2, 3]:
    assert "labels[1]" in check(lambda image: 1, None, paths, None, labels=labels)
assert "labels[1]" not in check(lambda image: 3, None, paths, ["3"] * 3, labels=[1, 2, 3])
check(index, shutil.make_archive("shades3", "zip", "shades3"), paths, names)
_, paths = shaded("shades2", ["1", "2"])
for folder, labels in ("shades2", None), ("shades2", [1, 2]), (None, [1, 2]):
    check(lambda image: float(shade(image) == "2"), folder, paths, ["1", "2"], labels=labels)
for name, number in ("cat", "1"), ("dog", "2"):
    shutil.copytree(f"shades3/{number}", f"pets/{name}")
for folder, labels in ("pets", None), (None, ["cat", "dog"]):
    check(lambda image: np.float32([[shade(image) == "2"]]), folder, paths[:2], ["cat", "dog"], labels=labels)
    check(lambda image: (int(shade(image) == "2"), 0.93), folder, paths[:2], ["cat", "dog"], labels=labels)

# The team as a classifier, also without a password.
with warnings.catch_warnings():
    warnings.simplefilter("ignore")
    noisy = Image.blend(draw("red", 900), Image.effect_noise((900, 900), 60).convert("RGB"), 0.1)
    for team in caucus.Classifier(), caucus.Classifier(notebook.url):
        assert list(team.predict(["new/cmyk.jpg", draw("blue"), noisy])) == ["green", "blue", "red"]
    assert list(team.predict("new/cmyk.jpg")) == ["green"]
    assert team.score([draw(label) for label in LABELS * 7], LABELS * 7) == 1
    with caucus.share(lambda image: "red", join=notebook.join_link, name="stubborn") as stubborn:  # no folder
        end = time.time() + 60
        while votes("new/cmyk.jpg")[0].get("stubborn") != "red":
            assert time.time() < end, votes("new/cmyk.jpg")[0]
