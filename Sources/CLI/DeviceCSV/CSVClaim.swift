internal import Wire

/// What a row says about one of its tokens. An import keeps one for each token of the file, so it has only hashes, and
/// its fields are ordered to fit 48 bytes.
struct CSVClaim {
    /// A question that several rows may answer differently.
    enum Subject: Int, CaseIterable {
        /// Which device has this token?
        case owner
        /// Which token has this device for this purpose?
        case purpose
        /// Has this user opted out of this token?
        case optOut
    }

    private let token: Int
    private let purpose: Int
    private let device: Int
    private let user: Int
    /// As `CSVRecord.updatedAt`.
    let updatedAt: Int?
    let isStart: Bool
    /// Whether the row opts out of everything, and not only of alerts.
    let isInactive: Bool
    let line: UInt32

    /// One claim for each token of the record.
    static func all(of record: CSVRecord, line: Int, isInactive: Bool = false) -> [CSVClaim] {
        let device: DeviceRegistration = record.device
        let name: Int = [device.user, device.device].hashValue
        let hashes: [Int?] = [
            device.startToken?.hashValue, device.ordinaryToken?.hashValue, device.fcmToken?.hashValue,
        ]
        return hashes.enumerated().compactMap { kind, given in
            guard let given else { return nil }
            let type: Int = kind == 0 ? device.attributesType.hashValue : 0
            return CSVClaim(
                token: [kind, given].hashValue, purpose: [kind, name, type].hashValue, device: name,
                user: device.user.hashValue, updatedAt: record.updatedAt, isStart: kind == 0, isInactive: isInactive,
                line: UInt32(clamping: line))
        }
    }

    /// The hash under which this claim meets those of other rows.
    func key(_ subject: Subject) -> Int {
        switch subject {
        case .owner: token
        case .purpose: purpose
        case .optOut: [token, user].hashValue
        }
    }

    func answer(_ subject: Subject) -> Int { subject == .purpose ? token : device }

    /// Equally new claims that agree on this are harmless, and the first wins: one user's token under two IDs.
    func party(_ subject: Subject) -> Int { subject == .purpose ? token : user }
}
