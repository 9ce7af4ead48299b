"""Serves an unchanged Lambda handler to Stator's triggers, with several calls at once.

    python3 serve_handler.py app.handler --listen 127.0.0.1:3003 --workers 4 --timeout 30

Each worker is a process that imports the handler once and runs one call at a time, as in Lambda.
If HANDLER_LOGIN is set to USER:PASSWORD, calls need that by basic authentication.
"""

import argparse
import base64
import hmac
import importlib
import json
import logging
import multiprocessing
import os
import queue
import select
import signal
import sys
import threading
import time
import traceback
import uuid
from dataclasses import dataclass
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from multiprocessing.connection import Connection
from typing import NamedTuple

EVENT_BYTES_MAX = 8 << 20
IMPORT_SECONDS_MAX = 60
SILENT_CLIENT_SECONDS_MAX = 10


@dataclass
class Context:
    """The second argument of a handler. Nothing enforces the memory limit."""

    function_name: str
    invoked_function_arn: str
    log_group_name: str
    deadline: float
    aws_request_id: str
    function_version: str = "$LATEST"
    log_stream_name: str = "stdout"
    memory_limit_in_mb: str = "128"
    identity: None = None
    client_context: None = None

    def get_remaining_time_in_millis(self) -> int:
        return max(0, int((self.deadline - time.monotonic()) * 1000))


class Answer(NamedTuple):
    body: bytes
    is_error: bool = False


def failure(kind: str, message: str, stack: list[str] | None = None) -> Answer:
    error = {"errorType": kind, "errorMessage": message, "stackTrace": stack or []}
    return Answer(json.dumps(error).encode(), is_error=True)


def plain(value: object) -> float:
    """Lambda returns a Decimal, which boto3 uses for numbers, as a number."""
    if isinstance(value, Decimal):
        return float(value)
    raise TypeError(f"the handler's result has a {type(value).__name__}, which is not JSON")


def work(pipe: Connection, options: argparse.Namespace) -> None:
    """Runs in a worker's process, until the server closes the pipe."""
    for stop in (signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda *_: None)  # The server lets the running call end first.
    sys.path.insert(0, os.getcwd())
    logging.basicConfig()
    module, _, function = options.handler.replace("/", ".").rpartition(".")
    handler = getattr(importlib.import_module(module), function)
    region = os.environ.get("AWS_REGION", os.environ.get("AWS_DEFAULT_REGION", "us-east-1"))
    arn = f"arn:aws:lambda:{region}:{options.account}:function:{options.name}"
    pipe.send("ready")
    while True:
        try:
            event = pipe.recv_bytes()
        except EOFError:
            return
        deadline = time.monotonic() + options.timeout
        context = Context(options.name, arn, f"/aws/lambda/{options.name}", deadline, str(uuid.uuid4()))
        try:
            answer = Answer(json.dumps(handler(json.loads(event), context), default=plain).encode())
        except Exception as error:
            traceback.print_exc()
            answer = failure(type(error).__name__, str(error), traceback.format_tb(error.__traceback__))
        pipe.send(answer)


class Worker:
    """A process with the handler. It is replaced after a crash or a timeout."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.start()

    def start(self) -> None:
        processes = multiprocessing.get_context("spawn")
        self.pipe, theirs = processes.Pipe()
        self.process = processes.Process(target=work, args=(theirs, self.options))
        self.process.start()
        theirs.close()

    def await_import(self) -> bool:
        try:
            return self.pipe.poll(IMPORT_SECONDS_MAX) and self.pipe.recv() == "ready"
        except (EOFError, OSError):
            return False

    def stop(self) -> None:
        self.process.kill()
        self.process.join()
        self.pipe.close()

    def revive(self) -> bool:
        """Replaces a process that has ended. Returns whether there is one with the handler."""
        if self.process.is_alive():
            return True
        self.stop()
        self.start()
        if self.await_import():
            return True
        self.stop()
        return False

    def call(self, event: bytes) -> Answer | None:
        """Returns None if the handler cannot be imported, and so has not started."""
        if not self.revive():
            return None
        try:
            self.pipe.send_bytes(event)
            if self.pipe.poll(self.options.timeout):
                answer: Answer = self.pipe.recv()
                return answer
            answer = failure("Sandbox.Timedout", f"Task timed out after {self.options.timeout:.2f} seconds")
        except (EOFError, OSError):
            answer = failure("Runtime.ExitError", "The handler's process has exited")
        print(answer.body.decode(), file=sys.stderr)
        self.stop()
        return answer


class Server(ThreadingHTTPServer):
    daemon_threads = False  # Closing the server waits for the running calls.
    request_queue_size = 128
    idle: queue.SimpleQueue[Worker]
    login: str

    def serve_waiting(self) -> None:
        """Takes the connections that wait. Closing would reset them, which looks like a failed call."""
        for _ in range(self.request_queue_size):
            if not select.select([self.socket], [], [], 0)[0]:
                return
            self.handle_request()


class Call(BaseHTTPRequestHandler):
    """Stator uses no retry for the statuses 429 and 503, nor for 401 on Lambda's invoke route."""

    server: Server
    timeout = SILENT_CLIENT_SECONDS_MAX

    def do_POST(self) -> None:
        length = self.headers.get("Content-Length", "")
        if not length.isdecimal() or int(length) > EVENT_BYTES_MAX:
            return self.send_error(400, f"Content-Length must be at most {EVENT_BYTES_MAX}")
        expected = b"Basic " + base64.b64encode(self.server.login.encode())
        if self.server.login and not hmac.compare_digest(self.headers.get("Authorization", "").encode(), expected):
            return self.send_error(401)
        event = self.rfile.read(int(length))
        if len(event) < int(length):
            return self.send_error(400, "The event is incomplete")
        try:
            worker = self.server.idle.get_nowait()
        except queue.Empty:
            return self.send_error(429, "All workers are busy")
        is_busy = True
        try:
            answer = worker.call(event)
            if worker.process.is_alive():  # The next call may come as soon as this one is answered.
                self.server.idle.put(worker)
                is_busy = False
            self.send_answer(answer)
        finally:
            if is_busy:  # It is replaced now, so that a slow import takes nothing from the next call's time.
                worker.revive()
                self.server.idle.put(worker)

    def send_answer(self, answer: Answer | None) -> None:
        if answer is None:
            return self.send_error(503, "The handler cannot be imported")
        self.send_response(200)
        if answer.is_error:
            self.send_header("X-Amz-Function-Error", "Unhandled")
        self.send_header("Connection", "close")
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(answer.body)))
        self.end_headers()
        self.wfile.write(answer.body)

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """Only refusals are logged."""


def read_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("handler", help="MODULE.FUNCTION, as in Lambda; found from the current directory")
    parser.add_argument("--listen", default="127.0.0.1:3003", help="HOST:PORT (default: %(default)s)")
    parser.add_argument("--workers", type=int, default=4, help="calls at once, 1 to 100 (default: %(default)s)")
    parser.add_argument("--timeout", type=int, default=30, help="seconds for a call, 1 to 900 (default: %(default)s)")
    parser.add_argument("--name", default="function", help="the function's name in the context")
    parser.add_argument("--account", default="123456789012", help="the function's account in the context")
    options = parser.parse_args()
    host, _, port = options.listen.rpartition(":")
    if not host or not port.isdecimal() or int(port) > 65535:
        parser.error("--listen must be HOST:PORT")
    if "." not in options.handler:
        parser.error("the handler must be MODULE.FUNCTION")
    if not 1 <= options.workers <= 100 or not 1 <= options.timeout <= 900:
        parser.error("--workers must be from 1 to 100, and --timeout from 1 to 900")
    options.address = (host, int(port))
    return options


def main() -> None:
    options = read_options()
    os.environ.update(AWS_LAMBDA_FUNCTION_NAME=options.name, AWS_LAMBDA_FUNCTION_VERSION="$LATEST", PYTHONUNBUFFERED="1")
    server = Server(options.address, Call)
    server.login = os.environ.pop("HANDLER_LOGIN", "")
    server.idle = queue.SimpleQueue()
    workers = [Worker(options) for _ in range(options.workers)]
    try:
        for worker in workers:
            if not worker.await_import():
                sys.exit(f"{options.handler} cannot be imported")
            server.idle.put(worker)
        for stop in (signal.SIGINT, signal.SIGTERM):
            signal.signal(stop, lambda *_: threading.Thread(target=server.shutdown).start())
        print(f"serving {options.handler} on port {server.server_port}", flush=True)
        server.serve_forever()
        server.serve_waiting()
    finally:
        server.server_close()
        for worker in workers:
            worker.stop()


if __name__ == "__main__":
    main()
