internal import CarillonAPI
internal import Codes

/// The warning about a paused app.
extension DiagnosisFinding {
    /// Nil unless the key's app is paused. An admin has asked for that, so it does not count as a fault.
    static func pause(of key: KeyListRow) -> DiagnosisFinding? {
        guard key.isAppPaused else { return nil }
        return DiagnosisFinding(
            isCause: false, fact: "Nothing of \(key.link) is sent, because the app \(key.app) is paused.",
            advice: "Its cards get their latest state after `carillon app resume \(ShellWord.argument(key.app))`.")
    }
}

extension KeyListRow {
    var wasEndedByAdmin: Bool { self.event == "end" && eventID == "carillon-admin-end" }

    /// Such as "the admin ops"; nil unless the owner reports an admin's end.
    var endingAdmin: String? { self.endedBy.map { $0.isEmpty ? "an admin" : "the admin \($0)" } }
}
