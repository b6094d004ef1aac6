/// Part of I34: an idle phone may lose a priority-5 push to one for another card. So on a phone that lists several
/// running cards, the last push to each token has priority 10.
struct IdlePhoneChecks {
    /// The longest pause before a repeat.
    static let repeatMilliseconds: Int64 = 300_000

    /// The addresses whose last push had priority 5.
    private var unrepeated: Set<String> = []

    mutating func record(_ push: StoryPush, priority: UInt8) {
        if priority == 10 { unrepeated.remove(push.address) } else { unrepeated.insert(push.address) }
    }

    /// Call it once nothing is published any more.
    func problemAtRest(in story: Story) -> String? {
        for phone in story.phones where phone.hasKit {
            let running: [StoryPhone.Card] = phone.cards.filter { !$0.hasEnded }
            guard Set(running.map(\.activity)).count > 1,
                let card = running.first(where: { !$0.isOnChannel && unrepeated.contains($0.address) })
            else { continue }
            return "\(StoryActivity.name(card.activity)) for \(phone.user) has its last state only at priority 5"
        }
        return nil
    }
}
