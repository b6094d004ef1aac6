import CLinux
import Codes
import Foundation
import Loops

/// A client that says exactly what a test wants it to say.
final class RawHTTP {
    private let descriptor: Int32
    private var received: [UInt8] = []

    struct Response {
        let status: Int
        let header: String
        let body: String
    }

    init(port: UInt16) throws {
        descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let result = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard result == 0 else { throw Fault(.connectFailed, String(cString: strerror(crl_errno()))) }
        var limit = timeval(tv_sec: 20, tv_usec: 0)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
    }

    deinit { close(descriptor) }

    func send(_ text: String) { send(bytes: Array(text.utf8)) }

    func send(bytes: [UInt8]) {
        var offset = 0
        while offset < bytes.count {
            let count = bytes.withUnsafeBytes {
                CLinux.send(descriptor, $0.baseAddress! + offset, $0.count - offset, Int32(MSG_NOSIGNAL))
            }
            guard count > 0 else { return }
            offset += count
        }
    }

    func request(_ method: String, _ target: String, _ fields: [String] = [], _ body: String = "") {
        let length = body.isEmpty ? [] : ["Content-Length: \(body.utf8.count)"]
        let lines = ["\(method) \(target) HTTP/1.1", "Host: node"] + fields + length
        send(lines.joined(separator: "\r\n") + "\r\n\r\n" + body)
    }

    /// Reads until what has come satisfies `condition`; false when the connection ends before, or after a minute: a
    /// stream has signs of life for as long as it is open.
    func read(until condition: (String) -> Bool) -> Bool {
        let deadline = Clock.bootMilliseconds() + 60_000
        while !condition(String(decoding: received, as: UTF8.self)) {
            guard Clock.bootMilliseconds() < deadline else { return false }
            var buffer = [UInt8](repeating: 0, count: 16_384)
            let count = recv(descriptor, &buffer, buffer.count, 0)
            guard count > 0 else { return false }
            received += buffer[..<count]
        }
        return true
    }

    /// Whether the node ends the connection; waits for that, for some seconds.
    var isEnded: Bool {
        var buffer = [UInt8](repeating: 0, count: 16_384)
        while true {
            let count = recv(descriptor, &buffer, buffer.count, 0)
            guard count > 0 else { return count == 0 || crl_errno() == ECONNRESET }
        }
    }

    /// The next answer, whose length its header must say.
    func response() throws -> Response {
        var end: Range<String.Index>?
        guard
            read(until: { text in
                end = text.firstRange(of: "\r\n\r\n")
                return end != nil
            }), let end
        else { throw Fault(.connectionLost, String(decoding: received, as: UTF8.self)) }
        let text = String(decoding: received, as: UTF8.self)
        let header = String(text[..<end.lowerBound])
        let lines = header.split(separator: "\r\n")
        let length = lines.first { $0.lowercased().hasPrefix("content-length:") }?.split(separator: " ").last
        let (start, count) = (header.utf8.count + 4, Int(length ?? "0") ?? 0)
        guard read(until: { _ in received.count >= start + count }) else { throw Fault(.connectionLost) }
        let body = String(decoding: received[start..<start + count], as: UTF8.self)
        received.removeFirst(start + count)
        return Response(status: Int(lines.first?.split(separator: " ")[1] ?? "") ?? 0, header: header, body: body)
    }

    /// Forgets what has come so far.
    func forget() { received.removeAll() }

    /// What has come and was not forgotten.
    var text: String { String(decoding: received, as: UTF8.self) }

    /// Closes the sending side; answers can still be read.
    func hangUp() { shutdown(descriptor, Int32(SHUT_WR)) }
}
