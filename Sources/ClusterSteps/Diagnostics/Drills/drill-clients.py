# Reads and writes through the VIP ten to twenty times a second, over new and over kept connections, until SIGTERM.
#
# Arguments: kubeconfig, VIP, port, the name in the certificate. Keeps `new|kept reads|writes SENT FAILED GAP_MS` in the file `counts`.
# New connections do not wait for each other, so their gap is the outage and not a timeout. A kept one is opened again after TIMEOUT.
import base64, http.client, itertools, json, os, re, signal, ssl, sys, tempfile, threading, time

KUBECONFIG, VIP, PORT, NAME = sys.argv[1:]
MAPS = "/api/v1/namespaces/kube-system/configmaps"
TIMEOUT = 2
# Writes that overlap on one object would fight each other, so they take turns over these.
NAMES = ["rollbook-drill-%d" % number for number in range(40)]
turns = itertools.cycle(NAMES)


def field(name):
    with open(KUBECONFIG) as file:
        return base64.b64decode(re.search(name + r"-data: *(\S+)", file.read()).group(1))


tls = ssl.create_default_context(cadata=field("certificate-authority").decode())
with tempfile.NamedTemporaryFile(dir=".") as pair:
    pair.write(field("client-certificate") + b"\n" + field("client-key"))
    pair.flush()
    tls.load_cert_chain(pair.name)


class Link(http.client.HTTPConnection):
    def connect(self):
        super().connect()
        self.sock = tls.wrap_socket(self.sock, server_hostname=NAME)

    def ask(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        try:
            self.request(method, path, body and json.dumps(body), {"Content-Type": kind, "User-Agent": "rollbook"})
            answer = self.getresponse()
            answer.read()
            return answer.status < 300
        except (OSError, http.client.HTTPException):
            self.close()
            return False


def link():
    return Link(VIP, int(PORT), timeout=TIMEOUT)


class Client:
    def __init__(self, connection, requests):
        self.name, self.writes = connection + " " + requests, requests == "writes"
        self.kept = link() if connection == "kept" else None
        self.sent = self.failed = self.gap = self.answered = 0
        self.lock = threading.Lock()
        threading.Thread(target=self.run, daemon=True).start()

    def run(self):
        while not stop.wait(0.05 if self.writes and not self.kept else 0.1):
            if self.kept:
                self.ask()
            else:
                threading.Thread(target=self.ask, daemon=True).start()

    def ask(self):
        own, path = self.kept or link(), MAPS + "/" + (next(turns) if self.writes else NAMES[0])
        good = own.ask("PATCH", path, {"data": {"time": str(time.time())}}) if self.writes else own.ask("GET", path)
        with self.lock:
            self.sent += 1
            self.failed += not good
            if good:
                self.gap, self.answered = self.longest(), time.monotonic()
        if not self.kept:
            own.close()

    def longest(self):
        return max(self.gap, time.monotonic() - self.answered) if self.answered else 0


stop = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())
first = link()
for name in NAMES:
    first.ask("POST", MAPS, {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "labels": {"app": "rollbook-drill"}}})
clients = [Client(connection, requests) for connection in ("new", "kept") for requests in ("reads", "writes")]
while not stop.is_set():
    time.sleep(0.2)
    if all(client.answered for client in clients) and not stop.is_set():
        with open("counts.new", "w") as counts:
            counts.writelines("%s %d %d %d\n" % (each.name, each.sent, each.failed, each.longest() * 1000) for each in clients)
        os.replace("counts.new", "counts")
link().ask("DELETE", MAPS + "?labelSelector=app%3Drollbook-drill")
