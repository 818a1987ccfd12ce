"""TLC's own distributed mode: a server keeps the states, and workers compute and judge those that come next.

They talk by Java's RMI, which asks nobody for a password: whoever reaches a port can take part, and more. So each listens on a single
address (`Bound.java`), which is the loopback unless another is given.
"""

import os
import re
import socket
import subprocess
import tempfile
import threading
from pathlib import Path

COMMAND = "check.py"  # how the user starts a worker; `check.start` sets it
LOOPBACK = "127.0.0.1"
WORKERS = 2  # where all of them are on this machine
PACKAGE = "tlc2.tool.distributed"
PATIENCE = 60  # seconds that a server may take to end once its workers have
EXPORTS = [f"--add-exports=java.rmi/sun.rmi.{package}=ALL-UNNAMED" for package in ["server", "transport"]]


class Refused(Exception):
    """Why it cannot be done."""


class Part:
    """A server or a worker: a process with a folder of its own."""

    def __init__(self, java, classpath, directory, name, own_address, port, arguments, out):
        self.home = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=directory))
        addresses = [f"-Djava.rmi.server.hostname={own_address}", f"-D{PACKAGE}.TLCServer.port={port}"]
        options = [*EXPORTS, *addresses, f"-Djava.io.tmpdir={self.home}", "-cp", os.pathsep.join(map(str, classpath))]
        command = [*java, *options, "Bound", f"{PACKAGE}.{name}", *arguments]
        cwd = directory if name == "TLCServer" else self.home
        self.process = subprocess.Popen(command, cwd=cwd, stdout=out, stderr=subprocess.STDOUT, text=True)


def compile_bound(java, directory):
    """Compiles what has RMI listen on a single address."""
    source = Path(__file__).with_name("Bound.java")
    compiler = [java[0], "-m", "jdk.compiler/com.sun.tools.javac.Main", "-d", str(directory), str(source)]
    said = subprocess.run(compiler, capture_output=True, text=True)
    if said.returncode != 0:
        why = (said.stderr or said.stdout).strip().split("\n")[-1]
        raise Refused(f"TLC's distributed mode needs a JDK, and this Java cannot compile: {why}")


def free_port():
    with socket.socket() as found:
        found.bind((LOOPBACK, 0))
        return found.getsockname()[1]


def refuse_taken(address):
    """Refuses an address on which this machine cannot listen."""
    with socket.socket() as tried:
        tried.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            tried.bind(address)
        except OSError as error:
            raise Refused(f"cannot listen on {address[0]}:{address[1]}: {error.strerror}")


def own_address_towards(address):
    """By which address of this machine a server can answer it."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as way:
        try:
            way.connect(address)  # which sends nothing
        except OSError as error:
            raise Refused(f"there is no way to {address[0]}: {error.strerror}")
        return way.getsockname()[0]


def end_without(workers, server):
    """Ends a server that nobody works for any more."""
    for worker in workers:
        worker.wait()
    try:
        server.wait(PATIENCE)
    except subprocess.TimeoutExpired:
        server.kill()


def serve(java, jar, directory, name, address=None):
    """Runs the model of this name, which lies in the directory. Workers join at the address, or else are started here. Returns the
    number of states, or nothing unless all were found and are good; and all that was said."""
    host, port = address or (LOOPBACK, free_port())
    refuse_taken((host, port))
    compile_bound(java, directory)
    common = java, [directory, jar], directory
    workers, said = [], ""
    arguments = ["-deadlock", "-fp", "0", name]
    server = Part(*common, "TLCServer", host, port, arguments, subprocess.PIPE).process
    try:
        for line in server.stdout:
            said += line
            if not re.match(r"TLC server at .* is ready", line):
                continue
            if address:
                print(f"{name} waits for workers: {COMMAND} --join {host}:{port}", flush=True)
                continue
            for number in range(WORKERS):
                with open(directory / f"worker-{number}", "w") as out:
                    one_thread = [*java, f"-D{PACKAGE}.TLCWorker.threadCount=1"]
                    workers.append(Part(one_thread, *common[1:], "TLCWorker", host, port, [host], out).process)
            threading.Thread(target=end_without, args=(workers, server)).start()
        server.wait()
    finally:
        for process in [server, *workers]:
            process.kill()
            process.wait()
    said += "".join((directory / f"worker-{number}").read_text() for number in range(len(workers)))
    distinct = re.search(r"^\d+ states generated, (\d+) distinct states found, 0 states left on queue", said, re.M)
    is_good = distinct and "No error has been found" in said
    return int(distinct[1]) if is_good else None, said


def join(java, jar, address):
    """Works for a server until its run is over, and shows what TLC says. Tells whether that was reached."""
    host, port = address
    own_address = own_address_towards(address)
    is_over = False
    with tempfile.TemporaryDirectory(prefix="synod-tlc-") as temporary:
        compile_bound(java, temporary)
        worker = Part(java, [temporary, jar], temporary, "TLCWorker", own_address, port, [host], subprocess.PIPE).process
        try:
            for line in worker.stdout:
                print(line, end="", flush=True)
                is_over |= "work completed" in line
            worker.wait()
        finally:
            worker.kill()
            worker.wait()
    return is_over
