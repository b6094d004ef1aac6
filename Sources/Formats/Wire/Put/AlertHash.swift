/// The two hashes of something that contains an alert. They differ only if the alert has unset fields.
package struct AlertHash: Hashable, Sendable {
    /// Of the alert as its caller wrote it. Releases up to 0.9 know only this one.
    package var written: UInt64
    /// Of what the alert shows, whatever its spelling.
    package var shown: UInt64

    init(written: UInt64, shown: UInt64) {
        self.written = written
        self.shown = shown
    }

    /// Both are 0 for nil.
    package init(of alert: [UInt8]?) {
        self.init(
            written: StableHash.of(json: alert), shown: StableHash.of(json: alert.map(UnsetAlert.removingUnsetFields)))
    }

    /// The hashes of something that is made from this.
    func map(_ combine: (UInt64) -> UInt64) -> AlertHash { AlertHash(written: combine(written), shown: combine(shown)) }
}
