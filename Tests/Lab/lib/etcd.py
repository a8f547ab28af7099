"""A small client for the lab's etcd, through its JSON gateway."""

import base64
import http.client
import json
import os
import ssl

NET = os.environ.get("ROLLBOOK_LAB_NET", "10.77.0")
STATE = os.environ.get("ROLLBOOK_LAB_STATE", "/var/lib/rollbook-lab")
# A host that has a client certificate, and the address before that of the first member.
HOST, BASE = ("etcd3", 40) if os.path.isdir(f"{STATE}/hosts/etcd3") else ("master3", 10)
PKI = f"{STATE}/hosts/{HOST}/root/etc/kubernetes/pki/etcd"
# With Kubespray's layout, no host has these files.
if os.path.isdir(f"{STATE}/etcd-client"):
    PKI = f"{STATE}/etcd-client"


class Etcd:
    """One connection to the member `number`."""

    def __init__(self, number=1, timeout=60):
        tls = ssl.create_default_context(cafile=f"{PKI}/ca.crt")
        tls.load_cert_chain(f"{PKI}/healthcheck-client.crt", f"{PKI}/healthcheck-client.key")
        self.link = http.client.HTTPSConnection(f"{NET}.{BASE + number}", 2379, context=tls, timeout=timeout)

    def ask(self, path, **body):
        self.link.request("POST", f"/v3/{path}", json.dumps(body, default=lambda value: base64.b64encode(value).decode()))
        answer = self.link.getresponse()
        if answer.status != 200:
            raise OSError(f"etcd answers {answer.status}: {answer.read()[:300]}")
        return json.load(answer)

    def put(self, values):
        """Writes up to 128 keys and 1.5 MB at once."""
        self.ask("kv/txn", success=[{"request_put": {"key": key.encode(), "value": value}} for key, value in values.items()])

    def values(self, folder):
        found = self.ask("kv/range", key=f"{folder}/".encode(), range_end=f"{folder}0".encode(), limit=100)
        return [base64.b64decode(each["value"]) for each in found.get("kvs", [])]
