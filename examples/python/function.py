"""A function for a trigger, which prints each change: python3 function.py"""

import json
from http.server import BaseHTTPRequestHandler, HTTPServer


class Function(BaseHTTPRequestHandler):
    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        for record in event["Records"]:
            print(record["eventName"], record["dynamodb"]["Keys"], flush=True)
        self.send_response(200)  # After an exception, Stator posts the batch again.
        self.end_headers()


HTTPServer(("127.0.0.1", 3002), Function).serve_forever()
