import Codes
import Foundation
import Loops
import Testing

/// What the files look like afterwards. Tests/System/Setup/test_power_cut.py checks the order of the system calls.
@Suite final class DurableFilesTests {
    private let files = DurableFiles(failingWith: .outputUnwritable)
    private let folder = NSTemporaryDirectory() + "durable-\(UUID())"
    private var path: String { folder + "/keys/token" }

    init() throws { try files.makeDirectory(folder + "/keys", mode: 0o700) }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func names() throws -> [String] { try FileManager.default.contentsOfDirectory(atPath: folder + "/keys") }

    @Test func creatingNeverOverwritesAndLeavesNoDraft() throws {
        try files.create([1], at: path, mode: 0o600)
        let fault = #expect(throws: Fault.self) { try self.files.create([2], at: self.path, mode: 0o600) }
        #expect(fault == Fault(.outputUnwritable, "File exists", at: path))
        #expect(FileManager.default.contents(atPath: path) == Data([1]))
        #expect(try names() == ["token"])
    }

    @Test func aSecretDoesNotInheritThePermissionsOfAnOldDraft() throws {
        try files.create([1, 2, 3], at: path + ".part", mode: 0o644)
        try files.replace([4], at: path, mode: 0o600)
        #expect(try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int == 0o600)
        #expect(FileManager.default.contents(atPath: path) == Data([4]))
        #expect(try names() == ["token"])
    }

    @Test func removingCanBeRepeated() throws {
        try files.create([1], at: path, mode: 0o600)
        for _ in 0..<2 { try files.remove(path) }
        #expect(try names() == [])
    }
}
