import Foundation
import TestSupport

/// A web server of Python's on loopback that keeps what it was sent.
///
/// `/ok` answers 204, `/error` 500, `/moved` 302, and `/never` nothing, ever.
final class WebhookServer: Sendable {
    struct Request: Decodable {
        let method: String
        let path: String
        let headers: [String: String]
        let body: String
        /// The signature as Python's hmac finds it with the key `the key`.
        let signature: String
    }

    private static let program = """
        import hashlib, hmac, http.server, json, os, threading
        told = threading.Lock()
        class Handler(http.server.BaseHTTPRequestHandler):
            def answer(self):
                body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
                stamp = self.headers.get('X-Rollbook-Timestamp', '')
                mac = hmac.new(b'the key', stamp.encode() + b'.' + body, hashlib.sha256).hexdigest()
                line = json.dumps({'method': self.command, 'path': self.path, 'headers': dict(self.headers),
                    'body': body.decode(), 'signature': 'sha256=' + mac})
                with told: print(line, flush=True)
                if self.path.startswith('/never'): threading.Event().wait()
                self.send_response({'/error': 500, '/moved': 302}.get(self.path, 204))
                self.send_header('Location', '/ok')
                self.end_headers()
            do_GET = do_POST = answer
            def log_message(self, *words): pass
        server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
        server.daemon_threads = True
        threading.Timer(300, lambda: os._exit(1)).start()
        print(json.dumps(server.server_port), flush=True)
        server.serve_forever()
        """

    let port: Int
    private let server: BackgroundProgram

    init() async throws {
        server = try await BackgroundProgram(["python3", "-c", Self.program])
        port = try JSONDecoder().decode(Int.self, from: Data(try await server.nextLine().utf8))
    }

    func url(_ path: String) -> String { "http://127.0.0.1:\(port)\(path)" }

    /// The next request; an error when none came until the server ended, which it does after five minutes.
    func next() async throws -> Request {
        try JSONDecoder().decode(Request.self, from: Data(try await server.nextLine().utf8))
    }

    /// The paths of the next requests, in the order in which they came.
    func paths(_ count: Int) async throws -> [String] {
        var paths: [String] = []
        for _ in 0..<count { paths.append(try await next().path) }
        return paths
    }
}
