import CLinux
import CarillonAPI
import Codes
import Testing

@testable import CarillonWeb

@Suite struct TokenDirectoryTests {
    private func makeDirectory() throws -> String {
        var template = Array("/var/tmp/carillon-tokens-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        return String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    @Test func anEditedFileIsReadAndAnInvalidOneIsReported() throws {
        let directory: String = try makeDirectory()
        defer {
            for name in ["edited", "secret"] { unlink("\(directory)/\(name).token") }
            rmdir(directory)
        }
        let digits = String(repeating: "5e", count: 32)
        try SmallFile.write("sha256\t= “\(digits)”\r\nexpires_at_ms = 7 # soon\r\n", to: directory + "/edited.token")
        try SmallFile.write("crl_" + digits, to: directory + "/secret.token")
        #expect(AccessToken.list(directory: directory).map(\.expiresAtMilliseconds) == [7])
        #expect(AccessToken.faults(directory: directory).map { $0.detail.contains("an HTTP token") } == [true])
    }

    @Test func theNewerTokenIsAlwaysTheNextOne() throws {
        let directory = try makeDirectory()
        let (first, next) = (directory + "/scores.token", directory + "/scores.next.token")
        defer {
            for file in [first, next] { unlink(file) }
            rmdir(directory)
        }
        func make() throws -> AccessToken {
            try AccessToken.make(name: "scores", directory: directory, expiresAtMilliseconds: .max)
        }
        #expect(try make().formerPath == nil)
        #expect(try make().formerPath == first)
        unlink(first)
        let fault = #expect(throws: Fault.self) { try make() }
        #expect(fault?.code == .tokenExists)
        try #require(link(next, first) == 0 && unlink(next) == 0)
        #expect(try make().path == next)
    }

    @Test func aDirectoryThatCannotBeListedWithdrawsNoToken() throws {
        let directory = try makeDirectory()
        defer {
            unlink(directory + "/scores.token")
            rmdir(directory)
        }
        let path = directory + "/link"
        try #require(symlink(directory, path) == 0)
        let token = try AccessToken.make(name: "scores", directory: path, expiresAtMilliseconds: .max).text
        let tokens = TokenDirectory([("producer", path)])
        _ = tokens.reload()
        // A link to itself cannot be opened even by root.
        try #require(unlink(path) == 0 && symlink(path, path) == 0)
        let faults = tokens.reload() + tokens.reload()
        #expect(
            faults.map(\.code) == [.allowListUnreadable]
                && (try? tokens.owner(of: .init(presented: token)).get()) != nil)
        try #require(unlink(path) == 0)
        _ = tokens.reload()
        #expect((try? tokens.owner(of: .init(presented: token)).get()) == nil, "a directory that is gone has no tokens")
    }

    @Test func aPresentedTokenLosesOnlyWhatIsNotPrintable() {
        #expect(CredentialDigest(presented: "abc").bytes.starts(with: [0xBA, 0x78, 0x16, 0xBF]))
        #expect(CredentialDigest(presented: "\u{FEFF}abc\r\n") == CredentialDigest(of: "abc"))
        #expect(CredentialDigest(presented: "abc~") != CredentialDigest(of: "abc"))
    }

    @Test func aVolumeThatVanishesWithdrawsNoToken() throws {
        let volume = try makeDirectory()
        defer { rmdir(volume) }
        let path = volume + "/producer"
        try #require(mkdir(path, 0o700) == 0)
        let token = try AccessToken.make(name: "scores", directory: path, expiresAtMilliseconds: .max)
        let tokens = TokenDirectory([("producer", path)])
        _ = tokens.reload()
        try #require(unlink(token.path) == 0 && rmdir(path) == 0)
        let faults = tokens.reload()
        #expect(
            faults.map(\.code) == [.allowListUnreadable]
                && (try? tokens.owner(of: .init(presented: token.text)).get()) != nil)
    }
}
