"""Instruments a build, reads LLVM's coverage data, and finds the reason for each piece of unreached code."""

import os
import re
import shutil
import subprocess
import sys
import tomllib
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


@dataclass
class File:
    """Whether each line of a source file, and each branch on it, was reached."""

    path: Path
    lines: dict[int, bool] = field(default_factory=dict)
    branches: dict[int, list[bool]] = field(default_factory=dict)

    def unreached(self) -> Iterator[tuple[int, str]]:
        """Yields the signature of each function that is never called, and each other line that begins a gap."""
        function, is_called = "", True
        for number, text in enumerate(self.path.read_text().splitlines(), 1):
            if signature := re.match(r"\s*(?:pub(?:\([^)]*\))? )?(?:const |async )?fn (\w+)", text):
                function, is_called = signature[1], self.lines.get(number, True)
                if not is_called:
                    yield number, f"{function}: never called"
            elif is_called:
                begins_gap = self.lines.get(number) is False and self.lines.get(number - 1, True)
                has_untaken_branch = self.lines.get(number) and not all(self.branches.get(number, []))
                if has_untaken_branch or (begins_gap and re.search(r"\w", text)):
                    yield number, f"{function}: {text.strip()}"


class Reasons:
    """The reasons for unreached code, each with its patterns, and the gaps that they have explained."""

    def __init__(self, shared: Path, others: list[Path]) -> None:
        """A table in one of the other lists extends the shared one of the same name, or has its own reason."""
        known = tomllib.loads(shared.read_text())
        self.patterns: dict[str, list[str]] = {}
        self.used: set[str] = set()
        self.gaps: Counter[str] = Counter()
        for path in dict.fromkeys([shared, *others]):
            for name, table in tomllib.loads(path.read_text()).items():
                if not (reason := (known.get(name, {}) | table).get("reason")):
                    sys.exit(f"{path}: [{name}] needs a reason, or the name of a table in {shared}")
                self.patterns.setdefault(reason, []).extend(table.get("code", []))

    def explain(self, file: File, root: Path) -> list[str]:
        """Returns an error for each gap of the file that has no reason. Patterns see its path below `root`."""
        errors = []
        for number, text in file.unreached():
            name = f"{file.path.relative_to(root)}: {text}"
            for reason, patterns in self.patterns.items():
                if first := next((pattern for pattern in patterns if re.search(pattern, name)), None):
                    self.used.add(first)
                    self.gaps[reason] += 1
                    break
            else:
                errors.append(f"no reason for line {number} of {name}")
        return errors

    def report(self) -> list[str]:
        """Prints the number of gaps for each reason, and returns a line for each pattern that has explained none."""
        unused = []
        for reason, patterns in self.patterns.items():
            print(f"{self.gaps[reason]:4} gaps: {reason}")
            unused += [f"no unreached code matches {pattern}" for pattern in patterns if pattern not in self.used]
        return unused


def run(*command: str, **variables: str) -> str:
    result = subprocess.run(command, cwd=ROOT, env=os.environ | variables, stdout=subprocess.PIPE, text=True,
                            check=False)
    if result.returncode:
        sys.exit(f"`{' '.join(command)}` failed:\n{result.stdout[:2000]}")
    return result.stdout


def instrumenting() -> dict[str, str]:
    """Returns the variables with which cargo calls the running script as its rustc wrapper."""
    return {"RUSTC_WORKSPACE_WRAPPER": str(Path(sys.argv[0]).resolve()), "SYNOD_INSTRUMENTS": "1"}


def wrap_rustc(crates: str, flags: list[str]) -> None:
    """If cargo has called this script, becomes rustc, with the flags for the crates that match the pattern."""
    if "SYNOD_INSTRUMENTS" in os.environ:
        is_instrumented = re.fullmatch(crates, os.environ.get("CARGO_CRATE_NAME", ""))
        os.execvp(sys.argv[1], sys.argv[1:] + (flags if is_instrumented else []))


def should_measure(usage: str | None, profiles: Path) -> bool:
    """Checks the arguments and the tools. Returns False if the last measurement is to be reported."""
    if sys.argv[1:] not in ([], ["--report"]):
        sys.exit(usage)
    for tool in ("llvm-profdata", "llvm-cov"):
        if not shutil.which(tool):
            sys.exit(f"{tool} is not on the PATH; rustup's component llvm-tools has it")
    if sys.argv[1:] and not profiles.exists():
        sys.exit("there is no measurement to report; run without --report")
    return not sys.argv[1:]


def read(program: str, profiles: Path, *sources: str) -> list[File]:
    merged = str(profiles.with_name("merged.profdata"))
    run("llvm-profdata", "merge", "-sparse", str(profiles), "-o", merged)
    files: list[File] = []
    lcov = run("llvm-cov", "export", "--format=lcov", "--instr-profile", merged, program, *sources)
    for line in lcov.splitlines():
        kind, _, rest = line.partition(":")
        values = rest.split(",")
        if kind == "SF":
            files.append(File(Path(rest)))
        elif kind == "DA":
            files[-1].lines[int(values[0])] = values[1] != "0"
        elif kind == "BRDA":
            files[-1].branches.setdefault(int(values[0]), []).append(values[3] not in ("-", "0"))
    return files
