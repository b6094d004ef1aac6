import Foundation

@testable import CarillonKit

/// Calls Tests/harness/backend.py, which runs a node and the APNs simulator until this process exits.
@MainActor final class Backend {
    private static let shared: Result<Backend, any Error> = Result { try Backend() }
    private let process = Process()
    private let input = Pipe()
    private let output = Pipe()

    private init() throws {
        let tests = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent()
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = ["PYTHONPATH=" + tests.path, "python3", "-m", "harness.backend"]
        process.standardInput = input
        process.standardOutput = output
        try process.run()
    }

    @discardableResult
    static func run(_ methodAndArguments: Any...) throws -> JSON {
        let backend = try shared.get()
        let request = try JSONSerialization.data(withJSONObject: methodAndArguments)
        try backend.input.fileHandleForWriting.write(contentsOf: request + Data("\n".utf8))
        var line = Data()
        while line.last != UInt8(ascii: "\n") {
            let part = backend.output.fileHandleForReading.availableData
            guard !part.isEmpty else { throw CarillonError("backend.py exited") }
            line += part
        }
        let response = try JSON(parsing: line)
        if let error = response.error.string { throw CarillonError(error) }
        return response.result
    }
}

@dynamicMemberLookup struct JSON {
    let value: Any?
    var string: String? { value as? String }
    var int: Int? { value as? Int }
    var bool: Bool? { value as? Bool }
    var array: [JSON] { (value as? [Any] ?? []).map { JSON(value: $0) } }
    subscript(dynamicMember name: String) -> JSON { JSON(value: (value as? [String: Any])?[name]) }
    subscript(index: Int) -> JSON { array.dropFirst(index).first ?? JSON(value: nil) }
}

extension JSON {
    init(parsing data: Data) throws { value = try JSONSerialization.jsonObject(with: data) }
}
