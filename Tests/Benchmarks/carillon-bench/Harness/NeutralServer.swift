import CBaseline
import CLinux
import CarillonHTTP2
import CarillonHTTP2Server
import Codes

/// The C server that stands in for APNs, as a child process.
final class NeutralServer {
    let port: UInt16
    let authority: [UInt8]
    private let process: Int32
    private let input: Int32
    private let output: Int32
    private let directory: String

    /// The file that holds `authority`.
    var authorityFile: String { directory + "/ca.pem" }

    /// Starts it on CPU `cpu`, or on any for -1, with a fresh certificate for 127.0.0.1.
    init(cpu: Int32, delayMilliseconds: Int = 0) throws(Fault) {
        let authority = try CertificateAuthority()
        let issued = try authority.issue(names: ["127.0.0.1", "localhost"])
        self.authority = authority.certificatePEM
        directory = makeDirectory()
        writeFile(directory + "/server.pem", issued.certificatePEM)
        writeFile(directory + "/server.key", issued.keyPEM)
        writeFile(directory + "/ca.pem", authority.certificatePEM)
        var toInput: Int32 = -1
        var output: Int32 = -1
        process = withArguments(
            [
                "/proc/self/exe", "neutral-server", directory + "/server.pem", directory + "/server.key",
                "\(delayMilliseconds)",
            ]
        ) { crl_spawn($0, cpu, &toInput, &output) }
        input = toInput
        var text = [UInt8](repeating: 0, count: 16)
        let count = read(output, &text, text.count)
        self.output = output
        guard let number = UInt16(String(decoding: text.prefix(max(0, count - 1)), as: UTF8.self)) else {
            throw Fault(.listenFailed, "the neutral server did not start")
        }
        port = number
    }

    deinit {
        close(input)
        close(output)
        var cpu = 0.0
        _ = crl_wait(process, &cpu)
        for name in ["ca.pem", "server.pem", "server.key"] { unlink(directory + "/" + name) }
        rmdir(directory)
    }

    /// How many requests it has answered so far.
    func responses() throws(Fault) -> Int {
        var count: UInt64 = 0
        guard write(input, "?", 1) == 1, read(output, &count, 8) == 8 else {
            throw Fault(.noAnswer, "the neutral server has ended")
        }
        return Int(count)
    }

    /// `carillon-bench neutral-server CERTIFICATE KEY DELAY_MS`.
    @Sendable
    static func run(_ arguments: [String]) -> Int32 {
        guard arguments.count == 3, let delay = Int32(arguments[2]) else { return 64 }
        return crl_neutral_server(arguments[0], arguments[1], delay)
    }
}

/// A fresh directory under the system's temporary one.
func makeDirectory() -> String {
    // The nodes follow TMPDIR too, and Redis has to write to the same disk as they do.
    let base = getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp"
    var path = Array((base + "/carillon-bench-XXXXXX").utf8CString)
    precondition(mkdtemp(&path) != nil, "no temporary directory")
    return String(decoding: path.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
}

/// Writes a small file that only we can read.
func writeFile(_ path: String, _ bytes: [UInt8]) {
    let descriptor = creat(path, 0o600)
    precondition(descriptor >= 0 && write(descriptor, bytes, bytes.count) == bytes.count, "cannot write \(path)")
    close(descriptor)
}

/// `words` as a C argument vector that holds until `body` returns.
func withArguments<Result>(_ words: [String], _ body: ([UnsafePointer<CChar>?]) -> Result) -> Result {
    let replicas = words.map { strdup($0) }
    defer { for copy in replicas { free(copy) } }
    return body(replicas.map { UnsafePointer($0) } + [nil])
}
