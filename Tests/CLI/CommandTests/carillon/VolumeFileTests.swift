import CLinux
import Codes
import Testing

@testable import carillon

@Suite struct VolumeFileTests {
    private let folder: ScratchFolder
    private let file: VolumeFile

    init() throws {
        folder = try ScratchFolder()
        file = VolumeFile(folder.path + "/data/keys/token")
    }

    private func status() throws -> stat {
        var status = stat()
        try #require(stat(file.path, &status) == 0)
        return status
    }

    @Test func aNewFileGetsItsDirectoryTextAndMode() throws {
        #expect(try file.read() == nil)
        try file.store("one", mode: 0o600)
        #expect(try file.read() == "one")
        #expect(try status().st_mode & 0o777 == 0o600)
        #expect(!VolumeFile(file.path + ".part").exists)
    }

    @Test func onlyAnotherTextReplacesTheFile() throws {
        try file.store("one", mode: 0o600)
        let first: ino_t = try status().st_ino
        try file.store("one", mode: 0o600)
        #expect(try status().st_ino == first)
        try file.store("two", mode: 0o600)
        #expect(try status().st_ino != first)
        #expect(try file.read() == "two")
    }

    @Test func aFailedWriteKeepsTheOldText() throws {
        try file.store("one", mode: 0o600)
        try #require(mkdir(file.path + ".part", 0o700) == 0)
        let fault: Fault? = #expect(throws: Fault.self) { try file.store("two", mode: 0o600) }
        #expect(fault?.code == .outputUnwritable)
        #expect(try file.read() == "one")
    }

    @Test func aTextThatCannotBeMovedIntoPlaceIsAnError() {
        // With the slash, the text can be written, but its destination has become a directory.
        let blocked = VolumeFile(file.path + "/")
        let fault: Fault? = #expect(throws: Fault.self) { try blocked.store("one", mode: 0o600) }
        #expect(fault?.code == .outputUnwritable && fault?.place == blocked.path)
    }
}
