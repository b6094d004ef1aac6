import CLinux
import CarillonClient
import Codes
import Loops
import Testing

@Suite struct HeadroomTests {
    /// The limit holds for a whole process, so this test has one of its own. libzmq would abort with two to four left.
    @Test func aClientWithTooFewDescriptorsThrows() async {
        await #expect(processExitsWith: .success) {
            var limit = rlimit(rlim_cur: 128, rlim_max: 128)
            try #require(setrlimit(Int32(RLIMIT_NOFILE.rawValue), &limit) == 0)
            var taken: [Wakeup] = []
            while let wakeup = Wakeup.ifPossible() { taken.append(wakeup) }
            var codes: [Code?] = []
            for _ in 0..<12 {
                do throws(Fault) {
                    _ = try CarillonProducer(settings("tcp://127.0.0.1:1"))
                    codes.append(nil)
                } catch {
                    codes.append(error.code)
                }
                taken.removeLast()
            }
            taken = []
            try #require(codes.allSatisfy { $0 == .outOfResources })
            _ = try CarillonProducer(settings("tcp://127.0.0.1:1"))
        }
    }
}
