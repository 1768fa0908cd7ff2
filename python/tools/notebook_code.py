"""Prints the code cells of a Jupyter notebook as one script, so that it can be linted and run without Jupyter."""

import json
import sys
from pathlib import Path

if __name__ == "__main__":
    cells = json.loads(Path(sys.argv[1]).read_text("utf-8"))["cells"]
    print("\n\n\n".join("".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"))
