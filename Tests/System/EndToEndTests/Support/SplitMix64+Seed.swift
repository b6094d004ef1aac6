import CLinux
import CarillonRandomness
import Loops

extension SplitMix64 {
    /// `CARILLON_SEED`, or another one each time.
    static func seedOfThisRun() -> UInt64 {
        getenv("CARILLON_SEED").flatMap { UInt64(String(cString: $0)) }
            ?? UInt64(truncatingIfNeeded: Clock.monotonicNanoseconds()) % 1_000_000_000
    }
}
