import CLinux
import Codes
import Loops

/// Callers with a connection each that publish one event after the other over HTTP, on the thread of the benchmark.
final class HTTPLoad {
    private struct Connection {
        let descriptor: Int32
        var received: [UInt8] = []
        var sentAt: Int64 = 0
    }

    private static let good = Array("HTTP/1.1 202".utf8)

    private let poller = Poller()
    private var connections: [Connection] = []
    private var number: Int
    private let token: String
    /// Nanoseconds from sending to the whole answer, of the last run.
    private(set) var latencies: [Int64] = []

    /// Connects so many callers. `from`: event IDs are numbers above this one.
    init(port: UInt16, token: String, connections count: Int, from: Int = 0) throws(Fault) {
        number = from
        self.token = token
        for index in 0..<count {
            let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
            var address = sockaddr_in()
            address.sin_family = sa_family_t(AF_INET)
            address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
            address.sin_port = port.bigEndian
            let result = withUnsafePointer(to: &address) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    connect(
                        descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
                }
            }
            guard result == 0 else {
                throw Fault(.noAnswer, String(cString: strerror(crl_errno())), at: "port \(port)")
            }
            connections.append(Connection(descriptor: descriptor))
            poller.add(descriptor, tag: UInt64(index))
        }
    }

    deinit { for connection in connections { close(connection.descriptor) } }

    /// Publishes until the time is over, then takes the answers that are missing.
    func run(milliseconds: Int64, keys: Int) throws(Fault) {
        latencies.removeAll(keepingCapacity: true)
        let until = Clock.monotonicNanoseconds() + milliseconds * 1_000_000
        for index in connections.indices { publish(index, keys) }
        var waiting = connections.count
        var ready: [Int] = []
        while waiting > 0 {
            ready.removeAll(keepingCapacity: true)
            poller.wait(milliseconds: 1000) { ready.append(Int($0.tag)) }
            for index in ready {
                guard try takeResponse(index) else { continue }
                let now = Clock.monotonicNanoseconds()
                latencies.append(now - connections[index].sentAt)
                if now < until { publish(index, keys) } else { waiting -= 1 }
            }
        }
    }

    private func publish(_ index: Int, _ keys: Int) {
        number += 1
        let payload = NodeBench.payload(number)
        let head = """
            POST /v1/apps/cricket/activities/match%2F\(number % keys)/events HTTP/1.1\r
            Host: node\r
            Authorization: Bearer \(token)\r
            Idempotency-Key: \(NodeBench.identifier(number))\r
            Content-Type: application/json\r
            Content-Length: \(payload.count)\r
            \r

            """
        connections[index].sentAt = Clock.monotonicNanoseconds()
        send(index, Array(head.utf8) + payload)
    }

    private func send(_ index: Int, _ bytes: [UInt8]) {
        // A request is far smaller than the socket's buffer.
        _ = CLinux.send(connections[index].descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL))
    }

    /// Reads what has come; whether it was the rest of a response.
    private func takeResponse(_ index: Int) throws(Fault) -> Bool {
        var buffer = [UInt8](repeating: 0, count: 4096)
        let count = recv(connections[index].descriptor, &buffer, buffer.count, 0)
        guard count > 0 else { throw Fault(.noAnswer, "the node has cut connection \(index)") }
        connections[index].received += buffer[..<count]
        // The answer is one object without others in it, and nothing else in an answer has such a bracket.
        guard connections[index].received.last == UInt8(ascii: "}") else { return false }
        guard connections[index].received.starts(with: Self.good) else {
            throw Fault(.malformed, String(decoding: connections[index].received.prefix(300), as: UTF8.self))
        }
        connections[index].received.removeAll(keepingCapacity: true)
        return true
    }

    /// Opens an event stream on each connection, and returns when all have begun.
    func follow(_ path: String) throws(Fault) {
        let head = "GET \(path) HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer \(token)\r\n\r\n"
        for index in connections.indices { send(index, Array(head.utf8)) }
        var begun: Set<Int> = []
        while begun.count < connections.count {
            var ready: [Int] = []
            poller.wait(milliseconds: 1000) { ready.append(Int($0.tag)) }
            for index in ready {
                var buffer = [UInt8](repeating: 0, count: 4096)
                let count = recv(connections[index].descriptor, &buffer, buffer.count, 0)
                guard count > 0 else { throw Fault(.noAnswer, "the node has cut stream \(index)") }
                connections[index].received += buffer[..<count]
                let text = String(decoding: connections[index].received.prefix(300), as: UTF8.self)
                guard text.isEmpty || text.hasPrefix("HTTP/1.1 200") else { throw Fault(.malformed, text) }
                if text.contains(": receipts") || text.contains(": nothing yet") { begun.insert(index) }
            }
        }
    }
}
