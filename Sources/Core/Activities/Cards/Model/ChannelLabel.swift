/// Says which of an activity's automatic channels a card was started on. A card keeps that channel for life, also when
/// APNs loses it and later cards get its replacement.
struct ChannelLabel: Hashable {
    /// The first channel with alerts, which nearly all cards follow. Cards that were stored without a label have it.
    static let first = ChannelLabel(isMuted: false, replacements: 0)

    /// An imported card whose channel was lost before the export. An imported channel counts its replacements anew.
    static let lost = ChannelLabel(isMuted: false, replacements: 0, isLost: true)

    /// A card that the app has started on a channel of its choice, which no count of replacements shows as lost.
    static let chosenByApp = ChannelLabel(isMuted: false, replacements: .max)

    let isMuted: Bool
    /// `ChannelEntry.replacements` when the card was started.
    let replacements: UInt32
    private(set) var isLost: Bool = false

    /// The stored form, which takes the place of a failed start's reason: empty for `first`, or such as `muted-1`.
    var text: String {
        if isLost { return "lost" }
        return self == .first ? "" : "\(isMuted ? "muted" : "channel")-\(replacements)"
    }
}

extension ChannelLabel {
    init(text: String) {
        guard !text.isEmpty, let number = text.split(separator: "-").last.flatMap({ UInt32($0) }) else {
            self = text == Self.lost.text ? .lost : .first
            return
        }
        self.init(isMuted: text.hasPrefix("muted-"), replacements: number)
    }
}
