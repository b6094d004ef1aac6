package import CarillonCoreTypes
package import Codes

extension Fault {
    /// Why a row cannot be decoded: it is damaged, or a newer version wrote it.
    package static func unreadable(_ kind: StoredKind, _ value: [UInt8]) -> Fault {
        // Every layout begins with its version.
        let isNewer = value.first.map { $0 > kind.newestLayout } ?? false
        return Fault(isNewer ? .rowTooNew : .rowUnreadable, "kind \(kind)")
    }
}
