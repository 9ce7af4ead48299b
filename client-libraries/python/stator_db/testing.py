"""A server and its accounts, for an application's tests."""

from __future__ import annotations

import http.client
import json
import os
import secrets
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from pathlib import Path
from time import sleep
from typing import Any
from urllib.parse import urlsplit

from ._program import executable

_TIMEOUT_SECONDS = 60

# A server that a busy machine has paused ends its refusal with these words.
_NOTHING_DONE = "Nothing was done; try again."
_ATTEMPTS_MAX = 10
# The attempts must outlast the 2 seconds for which such a server may refuse.
_RETRY_SECONDS = 0.3


class StatorError(Exception):
    """The server has not started, or has refused a call."""


@dataclass(frozen=True)
class Fault:
    """A fault that the server has injected."""

    kind: str
    description: str
    advice: str
    """What a correct application does about it."""


@dataclass(frozen=True)
class RecordedRequest:
    """A request that an account has sent. Its units are those of the tables and their indexes together."""

    time: datetime
    region: str
    operation: str
    body: str
    """The JSON as it was sent, or its first 64 KiB if it is truncated."""
    truncated: bool
    status: int
    error: str | None
    """The name of the exception, such as ValidationException."""
    message: str | None
    read_units: float
    write_units: float
    faults: tuple[Fault, ...]


class Account:
    """A new account of a server. It begins with the seed."""

    def __init__(self, endpoint: str, region: str = "us-east-1") -> None:
        self.region = region
        # Workers do not know of each other, so the key is random.
        self.access_key_id = str(10**11 + secrets.randbelow(9 * 10**11))
        self.secret_access_key = "any"
        # The endpoint names the account too, so that a client with a made-up key has it.
        self.endpoint = urlsplit(endpoint)._replace(path=f"/{self.access_key_id}").geturl()
        self._has_faults = False

    @property
    def config(self) -> dict[str, str]:
        """The arguments for boto3's client() and resource()."""
        return {
            "endpoint_url": self.endpoint,
            "region_name": self.region,
            "aws_access_key_id": self.access_key_id,
            "aws_secret_access_key": self.secret_access_key,
        }

    def reset(self) -> None:
        """Returns the account to the seed, or to empty."""
        self._call("ResetAccount")

    def drop(self, *, keep_states: bool = False) -> None:
        """Deletes all that the account has. Its next request loads the seed."""
        self._call("DropAccount", KeepStates=keep_states)
        self._has_faults = False

    def save_state(self, name: str) -> None:
        """Saves the tables with their items and settings, the triggers and the time."""
        self._call("SaveState", Name=name)

    def restore_state(self, name: str) -> None:
        self._call("RestoreState", Name=name)

    def delete_state(self, name: str) -> None:
        self._call("DeleteState", Name=name)

    def empty_table(self, table: str) -> None:
        """Deletes each item of a table, as DeleteItem does."""
        self._call("EmptyTable", TableName=table)

    def set_time(self, time: datetime) -> None:
        """Stops the clock by which items expire at this time. It returns once the expired items are deleted."""
        self._call("SetTime", Time=time.astimezone(timezone.utc).isoformat())

    def advance_time(self, duration: timedelta) -> None:
        """As set_time, with a time so many whole seconds after the account's current one."""
        self._call("SetTime", AdvanceSeconds=int(duration.total_seconds()))

    def requests(self) -> list[RecordedRequest]:
        """Returns the requests since the last reset. It fails if the server no longer keeps them all."""
        found: list[RecordedRequest] = []
        page: dict[str, Any] = {"Last": 0, "More": True}
        while page["More"]:
            page = self._call("GetRequests", After=page["Last"])
            if page["Incomplete"]:
                raise StatorError("some requests are gone: the server keeps the last 10,000 of all tests, in 16 MiB")
            found.extend(map(_recorded, page["Requests"]))
        return found

    def set_faults(self, faults: str | None = None, *, seed: int | None = None, test_name: str | None = None) -> None:
        """Turns kinds of faults on or off, as in "all,slow-answer=0" or "none". Other kinds stay as they are."""
        self._has_faults = True
        self._call("SetFaults", Faults=faults, Seed=seed, TestName=test_name)

    def inject_fault(
        self,
        kind: str,
        *,
        operation: str | None = None,
        table: str | None = None,
        times: int = 1,
        millis: int | None = None,
    ) -> None:
        """Orders a fault, such as "error-after", for the next requests that match and that it can change."""
        self._has_faults = True
        self._call("InjectFault", Kind=kind, Operation=operation, TableName=table, Times=times, Millis=millis)

    def pause_index(self, table: str, index: str) -> None:
        """Keeps further writes out of a global secondary index, until it is resumed."""
        self._has_faults = True
        self._call("PauseIndex", TableName=table, IndexName=index)

    def resume_index(self, table: str, index: str) -> None:
        self._call("ResumeIndex", TableName=table, IndexName=index)

    def fault_report(self) -> str:
        """Returns the seed and the faults as text, also those before a reset. It is empty if there were none."""
        return "\n".join(self._call("GetFaultReport")["Lines"])

    def _end_faults(self) -> None:
        if self._has_faults:
            self._call("SetFaults", Faults="none", Clear=True)
            self._has_faults = False

    def _call(self, operation: str, **members: object) -> Any:
        for _ in range(_ATTEMPTS_MAX - 1):
            try:
                return self._send(operation, members)
            except StatorError as error:
                if _NOTHING_DONE not in str(error):
                    raise
            sleep(_RETRY_SECONDS)
        return self._send(operation, members)

    def _send(self, operation: str, members: dict[str, object]) -> Any:
        headers = {
            "Content-Type": "application/json",
            "X-Amz-Target": f"StatorAdmin_20261221.{operation}",
            "X-Stator-Access-Key": self.access_key_id,
        }
        given = {name: value for name, value in members.items() if value is not None}
        # Unlike urllib, this uses no proxy that the environment names.
        connection = http.client.HTTPConnection(urlsplit(self.endpoint).netloc, timeout=_TIMEOUT_SECONDS)
        try:
            connection.request("POST", "/", json.dumps(given), headers)
            response = connection.getresponse()
            text = response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            raise StatorError(f"{operation} has failed: {error}") from error
        finally:
            connection.close()
        if response.status != http.client.OK:
            raise StatorError(f"{operation} has failed: {text}")
        return json.loads(text)


def _recorded(each: dict[str, Any]) -> RecordedRequest:
    return RecordedRequest(
        time=datetime.fromisoformat(each["Time"].replace("Z", "+00:00")),
        region=each["Region"],
        operation=each["Operation"],
        body=each["Body"],
        truncated=each["Truncated"],
        status=each["Status"],
        error=each.get("Error"),
        message=each.get("Message"),
        read_units=each["ReadUnits"],
        write_units=each["WriteUnits"],
        faults=tuple(Fault(it["Kind"], it["Description"], it["Advice"]) for it in each["Faults"]),
    )


class Server:
    """A server in memory. It ends with its standard input, which the system closes however this process ends."""

    def __init__(self, seed: Path | None = None, flags: Sequence[str] = ()) -> None:
        command = [str(executable()), "start", "--in-memory", "--host=127.0.0.1", "--port=0", "--json", "--stop-on-eof"]
        if not any(flag.startswith("--allowed-origins") for flag in flags):
            command.append("--allowed-origins=none")
        if seed is not None:
            command += [f"--seed={seed}", "--seed-each-account"]
        self._log = tempfile.TemporaryFile("a+", errors="replace")
        self._process = subprocess.Popen(
            [*command, *flags], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self._log, text=True
        )
        if sys.platform != "win32" and self._process.stdin is not None:
            os.register_at_fork(after_in_child=self._process.stdin.close)  # A child would keep the server alive.
        line = next((line for line in self._process.stdout or () if line.startswith("{")), None)
        if line is None:
            self._process.wait(timeout=_TIMEOUT_SECONDS)
            log = self.log()
            self.close()
            raise StatorError(f"the server did not start: it ended with {self._process.returncode}.\n{log}")
        self.endpoint: str = json.loads(line)["endpoint"]

    def log(self) -> str:
        """Returns what the server has printed so far: what it says of the seed, and its warnings."""
        self._log.seek(0)
        return self._log.read().strip()

    def close(self) -> None:
        self._process.terminate()
        self._process.communicate(timeout=_TIMEOUT_SECONDS)
        self._log.close()
