"""A handler for HandlerServerTest. The event says what it does."""

import os
import socket
import threading
from decimal import Decimal
from typing import Any


def handler(event: dict[str, Any], context: Any) -> object:
    if "meet" in event:
        with socket.create_connection(("127.0.0.1", event["meet"])) as test:
            test.recv(1)
        return os.getpid()
    if "raise" in event:
        raise ValueError(event["raise"])
    if "exit" in event:
        os._exit(1)
    if "stall" in event:
        threading.Event().wait()
    return {
        "batchItemFailures": [{"itemIdentifier": "7"}],
        "name": context.function_name,
        "hasTime": context.get_remaining_time_in_millis() > 0,
        "number": Decimal("1.5"),
    }
