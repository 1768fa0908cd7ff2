"""Writes a release into dist: python3 python/tools/release.py linux/amd64 darwin/arm64 ..."""

import hashlib
import pathlib
import shutil
import sys
import tempfile
import zipfile

from binary import downloads, licences, number, repository, root, run

MARKERS = {  # by which pip chooses among the wheels of a release
    "linux/amd64": 'sys_platform == "linux" and platform_machine == "x86_64"',
    "linux/arm64": 'sys_platform == "linux" and platform_machine == "aarch64"',
    "darwin/amd64": 'sys_platform == "darwin" and platform_machine == "x86_64"',
    "darwin/arm64": 'sys_platform == "darwin" and platform_machine == "arm64"',
    # On ARM, no marker tells whether Python itself is for ARM. Windows runs this program there, too.
    "windows/amd64": 'sys_platform == "win32"',
}


def build_wheel(platform: str, dist: pathlib.Path) -> pathlib.Path:
    system, processor = platform.split("/")
    with tempfile.TemporaryDirectory() as folder:
        run(sys.executable, "-m", "pip", "wheel", "--no-deps", "-w", folder, ".", GOOS=system, GOARCH=processor)
        [wheel] = pathlib.Path(folder).iterdir()
        return pathlib.Path(shutil.move(wheel, dist))


def extract_binary(wheel: pathlib.Path, platform: str) -> None:
    """Copy the wheel's binary beside it, under a name such as caucus-linux-amd64."""
    with zipfile.ZipFile(wheel) as archive:
        [script] = [name for name in archive.namelist() if ".data/scripts/" in name]
        program = wheel.with_name("caucus-" + platform.replace("/", "-") + pathlib.PurePath(script).suffix)
        program.write_bytes(archive.read(script))
    program.chmod(0o755)


def source_line(markers: list[str]) -> str:
    """Return the line for all machines without a wheel. Without it, pip would install nothing there, and succeed."""
    opposites = [f"({marker.replace('==', '!=').replace(' and ', ' or ')})" for marker in markers]
    source = f"{repository().removesuffix('.git')}/archive/refs/tags/v{number()}.tar.gz"
    return f"caucus @ {source} ; {' and '.join(opposites)}\n" if markers else f"caucus @ {source}\n"


def release(platforms: list[str], dist: pathlib.Path) -> None:
    """Write the programs, the wheels with their list for pip, the licences and the checksums of them all."""
    dist.mkdir(exist_ok=True)
    wheels = ""
    for platform in platforms:
        wheel = build_wheel(platform, dist)
        extract_binary(wheel, platform)
        print(wheel.name)
        if platform in MARKERS:
            digest = hashlib.sha256(wheel.read_bytes()).hexdigest()
            wheels += f"caucus @ {downloads()}{wheel.name}#sha256={digest} ; {MARKERS[platform]}\n"
    if downloads():
        wheels += source_line([MARKERS[platform] for platform in platforms if platform in MARKERS])
        (dist / "wheels.txt").write_bytes(wheels.encode())
    (dist / "licenses.txt").write_text(licences(*platforms), "utf-8")
    files = sorted(file for file in dist.iterdir() if file.name != "SHA256SUMS")
    sums = "".join(f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.name}\n" for file in files)
    (dist / "SHA256SUMS").write_bytes(sums.encode())


if __name__ == "__main__":
    release(sys.argv[1:], root / "dist")
