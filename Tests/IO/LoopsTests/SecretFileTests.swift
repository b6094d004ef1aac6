import CLinux
import Loops
import Testing

@Suite struct SecretFileTests {
    private let foreignGroup: UInt32 = 4_000_000_123

    @Test(arguments: [0o400, 0o600, 0o100600] as [UInt32])
    func aFileThatOnlyItsOwnerReadsIsPrivate(mode: UInt32) {
        #expect(SecretFile.isPrivate(mode: mode, owner: 900, group: foreignGroup))
    }

    @Test(arguments: [0o440, 0o640] as [UInt32])
    func onlyRootMayLetAGroupReadAndOnlyOneOfTheProcess(mode: UInt32) {
        #expect(SecretFile.isPrivate(mode: mode, owner: 0, group: getegid()))
        #expect(!SecretFile.isPrivate(mode: mode, owner: 900, group: getegid()))
        #expect(!SecretFile.isPrivate(mode: mode, owner: 0, group: foreignGroup))
    }

    @Test(arguments: [0o460, 0o450, 0o420, 0o444, 0o442, 0o441, 0o404] as [UInt32])
    func nothingElseIsShared(mode: UInt32) {
        #expect(!SecretFile.isPrivate(mode: mode, owner: 0, group: getegid()))
    }
}
