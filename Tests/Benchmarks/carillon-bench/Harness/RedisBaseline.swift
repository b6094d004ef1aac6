import CBaseline
import CLinux
import CarillonLocalCluster
import Codes

/// Builds and runs Tests/Benchmarks/RedisBaseline: Redis, and a worker in Go that sends to APNs.
final class RedisBaseline {
    /// How much the baseline does for a push. The raw value names it in the table.
    enum Mode: String, CaseIterable {
        /// With TLS, a flush before each ack, and tokens and revisions in Redis; batching.
        case sameWork = "Redis, same work"
        case lean = "Redis, lean"
        case leanUnbatched = "Redis, lean, unbatched"

        /// Carillon saves CPU by gathering events for a few milliseconds, which the producers of a Redis can do too.
        func options(gatherMilliseconds: Int) -> [String] {
            switch self {
            case .sameWork: ["-production", "-gather", "\(gatherMilliseconds)"]
            case .lean: ["-gather", "\(gatherMilliseconds)"]
            case .leanUnbatched: []
            }
        }
    }

    private static let libraries = "/usr/share/gocode"

    /// The Debian packages that it needs and that are not installed.
    let missing = [
        ("redis-server", "command -v redis-server"), ("golang-go", "command -v go"),
        ("golang-golang-x-net-dev", "test -d \(RedisBaseline.libraries)/src/golang.org/x/net/http2"),
        ("golang-github-gomodule-redigo-dev", "test -d \(RedisBaseline.libraries)/src/github.com/gomodule/redigo"),
    ].filter { commandOutput(["sh", "-c", $0.1]) == nil }.map(\.0)
    private let directory = makeDirectory()
    private var program: String { directory + "/redis-baseline" }

    init() throws(Fault) {
        guard missing.isEmpty else { return }
        let files = ["apns", "audience", "main", "processes", "producer", "senders", "tls", "worker"].map {
            "\(Bench.sources)/RedisBaseline/\($0).go"
        }
        let go = ["env", "GO111MODULE=off", "GOPATH=" + Self.libraries, "CGO_ENABLED=0", "go"]
        guard commandOutput(go + ["build", "-o", program] + files) != nil else {
            throw Fault(.internalTrouble, "not compiled", at: files[0])
        }
    }

    deinit { LocalCluster.remove(directory) }

    /// One round on fresh servers; nil when packages are missing. `nodeCPU` is that of Redis and the worker.
    func round(_ arguments: [String], seconds: Int) throws(Fault) -> AckSample? {
        guard missing.isEmpty else { return nil }
        let data = makeDirectory()
        defer { LocalCluster.remove(data) }
        let payload = String(decoding: NodeBench.payload(1), as: UTF8.self)
        let line = [program, "-directory", data, "-seconds", "\(seconds)", "-payload", payload] + arguments
        let metrics = (commandOutput(line) ?? "").split(whereSeparator: \.isWhitespace).compactMap { Double($0) }
        guard metrics.count == 4 else { throw Fault(.internalTrouble, "the round with Redis failed") }
        return AckSample(perSecond: metrics[0], p50: metrics[2], p99: metrics[3], nodeCPU: metrics[1])
    }
}

/// Runs a program to its end and returns what it printed; nil when it failed or is not installed.
func commandOutput(_ words: [String]) -> String? {
    var input: Int32 = -1
    var output: Int32 = -1
    let process = withArguments(words) { crl_spawn($0, -1, &input, &output) }
    guard process >= 0 else { return nil }
    close(input)
    let text = TransportBenchmark.readAll(output)
    var cpu = 0.0
    return crl_wait(process, &cpu) == 0 ? String(decoding: text, as: UTF8.self) : nil
}
