"""A small client for the lab's API servers, through the VIP."""

import base64
import http.client
import json
import os
import re
import ssl
import subprocess
import tempfile
import threading
import time
import urllib.parse


class Refused(Exception):
    def __init__(self, code, message):
        super().__init__(f"{code}: {message}")
        self.code = code


class API:
    """Requests over one connection per thread."""

    def __init__(self):
        lab = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "lab")
        said = subprocess.run([lab, "kubectl", "config", "view", "--raw", "--flatten", "--minify", "-o", "json"], stdout=subprocess.PIPE, check=True)
        config = json.loads(said.stdout)
        cluster, user = config["clusters"][0]["cluster"], config["users"][0]["user"]
        # The names of the API are known to the nodes only.
        vip = os.environ.get("ROLLBOOK_LAB_NET", "10.77.0") + ".100"
        self.server = urllib.parse.urlsplit(re.sub(r"api\.lab\.internal|k8s-api|127\.0\.0\.1", vip, cluster["server"]))
        self.tls = ssl.create_default_context(cadata=base64.b64decode(cluster["certificate-authority-data"]).decode())
        with tempfile.NamedTemporaryFile() as file:
            file.write(base64.b64decode(user["client-certificate-data"]) + b"\n" + base64.b64decode(user["client-key-data"]))
            file.flush()
            self.tls.load_cert_chain(file.name)
        self.own = threading.local()

    def ask(self, method, path, body=None, kind="application/json"):
        """The answer's JSON; what the API server is not ready for yet is asked again for half a minute."""
        for attempt in range(30):
            try:
                if not getattr(self.own, "link", None):
                    self.own.link = http.client.HTTPSConnection(self.server.hostname, self.server.port, context=self.tls, timeout=120)
                self.own.link.request(method, path, body and json.dumps(body), {"Content-Type": kind, "Accept": "application/json"})
                answer = self.own.link.getresponse()
                text = answer.read()
            except (OSError, http.client.HTTPException):
                self.own.link = None
                if attempt == 29:
                    raise
                time.sleep(1)
                continue
            if answer.status < 300:
                return json.loads(text)
            # A new namespace has no service account yet.
            if answer.status not in (429, 500, 503, 504) and b"serviceaccount" not in text:
                break
            time.sleep(1)
        raise Refused(answer.status, text.decode(errors="replace")[:300])
