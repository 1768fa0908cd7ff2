"""Builds the Go binary, stamped with its version and repository. Run as a script, it prints that repository."""

import os
import pathlib
import re
import subprocess

root = pathlib.Path(__file__).resolve().parents[2]


def run(*command: str, **env: str) -> str:
    env = {**os.environ, "GOFLAGS": "", "CGO_ENABLED": "0", **env}
    return subprocess.check_output(command, cwd=root, env=env, encoding="utf-8").strip()


def has_go() -> bool:
    """Return whether a Go toolchain that is new enough is on the PATH."""
    try:
        found = re.match(r"go1\.(\d+)", run("go", "env", "GOVERSION"))
    except (OSError, subprocess.CalledProcessError):
        return False
    return found is not None and int(found[1]) >= 27


def number() -> str:
    found = re.search('Version = "(.+)"', (root / "version.go").read_text("utf-8"))
    assert found, "version.go has no number"
    return found[1]


def commit() -> str:
    """Return the commit between two releases, else nothing."""
    if not (root / ".git").exists():  # else git would describe a repository around this folder
        return ""
    try:
        found = run("git", "describe", "--tags", "--always", "--match", f"v{number()}", "--abbrev=7")
    except (OSError, subprocess.CalledProcessError):
        return ""
    return "" if found == f"v{number()}" else "g" + found.rpartition("-g")[2]


def package_version() -> str:
    """Return a version such as 0.8.0, or 0.8.0+g1a2b3c4 between two releases."""
    return "+".join(filter(None, [number(), commit()]))


def repository() -> str:
    """Return the public address of the repository that this folder was cloned from, or nothing."""
    if not (root / ".git").exists():  # else git would name a repository around this folder
        return ""
    try:
        return public(run("git", "config", "--get", "remote.origin.url"))
    except (OSError, subprocess.CalledProcessError):
        return ""


def public(origin: str) -> str:
    """Return an address without user and password. A path, or a machine of one network, is none."""
    host = r"(?P<host>(?:[a-z0-9-]+\.)+(?!(?:local|localhost|localdomain|lan|home|arpa|internal)[:/])[a-z]{2,})"
    path = r"(?P<path>\w[\w.~/-]*?)/?"
    for form, address in [
        (rf"(?P<scheme>https?)://(?:[^/]*@)?{host}(?P<port>:\d+)?/{path}", r"\g<scheme>://\g<host>\g<port>/\g<path>"),
        # Forges have the user git, and the same path on the web. Other users name a folder of a server.
        (rf"git@{host}:{path}", r"https://\g<host>/\g<path>"),
        (rf"ssh://git@{host}(?::\d+)?/{path}", r"https://\g<host>/\g<path>"),
    ]:
        if found := re.fullmatch(form, origin, re.ASCII | re.IGNORECASE):
            return found.expand(address)
    return ""


def downloads() -> str:
    """Return the address under which the files of this release are, or nothing. The workflow puts them on GitHub."""
    address = repository().removesuffix(".git")
    is_release = address.startswith("https://github.com/") and not commit()
    return f"{address}/releases/download/v{number()}/" if is_release else ""


def build(platform: str, folder: pathlib.Path, version: str) -> pathlib.Path:
    """Build the binary for a platform such as linux/amd64. The version names the commit, also in an sdist."""
    system, processor = platform.split("/")
    program = folder.absolute() / ("caucus.exe" if system == "windows" else "caucus")
    known = f"-X caucus/cmd/caucus/cli.commit={version.partition('+')[2]} -X caucus.Repository={repository()}"
    if downloads():
        known += f" -X caucus.Wheels={downloads()}wheels.txt"
    flags = ["-buildvcs=false", "-tags=nomsgpack", "-trimpath", f"-ldflags=-s -w {known}"]
    run("go", "build", *flags, "-o", str(program), "./cmd/caucus", GOOS=system, GOARCH=processor)
    return program


def licences(*platforms: str) -> str:
    """Return the licences of Go and of all modules in the programs. They must come with them."""
    folders = {run("go", "env", "GOROOT")}
    for system, processor in [platform.split("/") for platform in platforms]:
        modules = ["go", "list", "-tags", "nomsgpack", "-deps", "-f", "{{with .Module}}{{.Dir}}{{end}}", "./cmd/caucus"]
        folders.update(filter(None, run(*modules, GOOS=system, GOARCH=processor).split("\n")))
    files = [file for folder in sorted(folders) for file in sorted(pathlib.Path(folder).iterdir())]
    files = [file for file in files if re.match("licen[cs]e|copying|notice", file.name, re.I)]
    return "\n".join(f"==== {file.parent.name}/{file.name}\n\n{file.read_text('utf-8')}\n" for file in files)


if __name__ == "__main__":
    print(repository())
