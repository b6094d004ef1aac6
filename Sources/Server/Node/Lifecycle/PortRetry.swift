internal import CLinux
internal import CarillonTelemetry
internal import Codes
internal import Loops

/// Waits for a port that is taken, as by a predecessor that is still stopping or by an outgoing connection.
struct PortRetry {
    private static let pauseMilliseconds: Int64 = 100

    private let patienceMilliseconds: Int64
    private let whenWaiting: (Fault) -> Void

    init(patienceMilliseconds: Int64, whenWaiting: @escaping (Fault) -> Void) {
        self.patienceMilliseconds = patienceMilliseconds
        self.whenWaiting = whenWaiting
    }

    init(_ log: Logger) {
        self.init(patienceMilliseconds: 5_000) { log.warning("waiting up to 5 s for a port", ["error": .text($0)]) }
    }

    /// Repeats `bind` while it finds its port taken, and throws its last fault.
    func open<Port>(_ bind: () throws(Fault) -> Port) throws(Fault) -> Port {
        let deadline: Int64 = Clock.bootMilliseconds() + patienceMilliseconds
        var isWaiting: Bool = false
        while true {
            do throws(Fault) { return try bind() } catch {
                guard error.isPortTaken, Clock.bootMilliseconds() < deadline else { throw error }
                if !isWaiting { whenWaiting(error) }
            }
            isWaiting = true
            Clock.sleep(milliseconds: Self.pauseMilliseconds)
        }
    }
}

extension Fault {
    var isPortTaken: Bool { detail.contains(String(cString: strerror(EADDRINUSE))) }
}
