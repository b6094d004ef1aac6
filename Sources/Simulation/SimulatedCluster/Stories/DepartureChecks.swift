internal import Codes

/// I36: a user who dismisses a card, signs out or is erased is left alone, and nothing of an erased user stays stored.
struct DepartureChecks {
    let story: Story

    func problem(with push: StoryPush, of activity: StoryActivity, on phone: StoryPhone) -> String? {
        guard !phone.keeps(activity), let left = phone.actedAt,
            story.now > max(left + Story.latencyMilliseconds, story.calmAt)
        else { return nil }
        return "gets a push, though the user left at \(left) ms"
    }

    func problemAtRest(with activity: StoryActivity, on phone: StoryPhone) -> String? {
        guard phone.role == .signsOut || isErasedInCalm(phone) || phone.hasKit && !phone.keeps(activity),
            phone.actedAt ?? .max < story.now - Story.latencyMilliseconds
        else { return nil }
        let card: StoryPhone.Card? = phone.cards.first {
            $0.activity == activity.index && ($0.registeredAt != nil || phone.hasKit) && !$0.hasEnded
        }
        return card.map { "has not ended in generation \($0.generation) after the user left" }
    }

    /// An erasure keeps its ends stored for a limited time, which longer faults can outlast.
    private func isErasedInCalm(_ phone: StoryPhone) -> Bool {
        phone.role == .isErased && phone.actedAt ?? .min > story.calmAt - 60_000
    }

    /// Looks for an erased user's ID, tokens and private activity in stored rows.
    func erasedData(in rows: [[UInt8]]) -> String? {
        let erased: [StoryPhone] = story.phones.filter { $0.role == .isErased }
        guard let activity = story.erasedActivity, erased.allSatisfy({ $0.actedAt != nil }) else { return nil }
        let states: [String] = activity.events.indices.compactMap { number in
            story.eventsAfterErasure.contains(StoryActivity.id(number)) ? nil : activity.state(number)
        }
        return Self.first(of: erased.flatMap { [$0.user] + $0.tokens } + states, in: rows)
    }

    /// The first of the texts that a row contains, as it is or packed from hexadecimal.
    static func first(of texts: [String], in rows: [[UInt8]]) -> String? {
        texts.first { text in
            let bytes: [UInt8] = Array(text.utf8)
            let packed: [UInt8]? = Hex.decode(text)
            return rows.contains { row in Self.has(row, bytes) || packed.map { Self.has(row, $0) } == true }
        }
    }

    private static func has(_ row: [UInt8], _ part: [UInt8]) -> Bool {
        var offset: Int = row.count - part.count
        while offset >= 0, row[offset] != part[0] || !row[offset...].starts(with: part) { offset -= 1 }
        return offset >= 0
    }
}
