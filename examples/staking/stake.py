"""Weights each member's vote by its balance, and slashes that by 10% for each wrong vote."""

import json
import sys
from pathlib import Path

import pandas as pd
import requests

SPECIES = {0: "setosa", 1: "versicolor", 2: "virginica"}
ledger = Path("balances.json")
balances: dict[str, float] = json.loads(ledger.read_text()) if ledger.exists() else {}

for row in pd.read_csv("test.csv").to_dict("records"):
    _, target = row.popitem()  # the last column: a class, or its index
    truth = SPECIES.get(target, target)
    body = {"features": row, "weights": balances, "method": "majority", "wait": "all"}
    reply = requests.post(sys.argv[1] + "/consensus", json=body, timeout=60).json()
    if "error" in reply:
        sys.exit(reply["error"])
    if reply["counted"] and truth not in reply["shares"]:
        sys.exit(f"{truth!r} is none of {list(reply['shares'])}: add it to SPECIES")
    for vote in reply["votes"]:
        is_wrong = vote["outcome"] == "ok" and vote["label"] != truth
        balances[vote["name"]] = balances.get(vote["name"], 1000) * (0.9 if is_wrong else 1)

ledger.write_text(json.dumps(balances, indent=2))
for vote in sorted(reply["votes"], key=lambda vote: vote["name"]):
    print(f"{vote['name']}  balance {balances[vote['name']]:4.0f}  weight {vote.get('weight', 0):3.0%}")
    if "reason" in vote:
        print("  did not vote:", vote["reason"])
