import CarillonActivityTypes
import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// What each event does to a record.
@Suite struct RecordTests {
    static let phases: [CardPhase] = [
        .waiting, .sending, .sent(.accepted), .sent(.unknown), .sent(.overdue), .showing(.token), .showing(.channel),
        .failed(.limited), .closed(.dismissed), .closed(.ended), .withdrawn, .signedOut, .revoked(.device),
    ]
    let vacant: [CardPhase] = [.waiting, .failed(.limited), .withdrawn, .signedOut]
    let sent: [CardPhase] = [.sent(.accepted), .sent(.unknown), .sent(.overdue)]
    var live: [CardPhase] { sent + [.showing(.token), .showing(.channel)] }
    var listable: [CardPhase] { live + [.closed(.dismissed), .closed(.ended)] }
    let first = Card(sentAt: 5, expiresAt: 7, generation: 1)
    let taken: CardEffects = [.recallStart, .unsubscribe, .store]

    /// Applies the event in every phase. It leads from some to `next`, or leaves them if that is nil, and does nothing
    /// in all others.
    func row(
        _ event: CardEvent, from accepted: [CardPhase], to next: CardPhase?, _ effects: CardEffects,
        sourceLocation: SourceLocation = #_sourceLocation
    ) {
        for phase in Self.phases {
            let isRetired = phase == .withdrawn || phase.isRevoked
            let before = CardRecord(phase, card: isRetired ? first.retired(as: .withdrawn) : first)
            var record = before
            let done = record.apply(event, now: now).subtracting([
                .endRetiredToken, .reportDismissal,
            ])
            let isRight =
                accepted.contains(phase)
                ? record.phase == next ?? phase && done == effects : record == before && done.isEmpty
            #expect(isRight, "\(phase) became \(record.phase), \(done)", sourceLocation: sourceLocation)
        }
    }

    /// Applies the event to one record, and compares all of the result.
    func row(
        _ before: CardRecord, _ event: CardEvent, _ after: CardRecord, _ effects: CardEffects,
        sourceLocation: SourceLocation = #_sourceLocation
    ) {
        var record = before
        let done = record.apply(event, now: now)
        #expect(record == after, sourceLocation: sourceLocation)
        #expect(done == effects, sourceLocation: sourceLocation)
    }

    func card(_ change: (inout Card) -> Void) -> Card {
        var card = first
        change(&card)
        return card
    }

    @Test func transitions() {
        row(.chosen, from: vacant, to: .sending, .store)
        row(.blocked(.noStartToken), from: vacant, to: .failed(.noStartToken), .store)
        row(.adopted(first), from: vacant, to: .showing(.token), [.store, .storeCard])
        let guest = CardRecord(.showing(.channel))
        row(.inherited(guest, keepsCard: true), from: vacant, to: guest.phase, [.store, .storeCard, .awaitToken])
        row(.offered(first, .first), from: [.sending], to: nil, [.store, .storeCard])
        row(.offered(first, .repeated), from: live, to: nil, .storeCard)
        row(.answerLost, from: sent + [.sending], to: .sent(.unknown), .store)
        row(.fallbackSent, from: Self.phases, to: nil, .store)
        let awaited = sent + [.sending]
        row(.tokenRegistered(generation: 2, isCertain: false), from: awaited, to: .showing(.token), .store)
        let certain = awaited + [.waiting, .closed(.ended)]
        row(.tokenRegistered(generation: 1, isCertain: true), from: certain, to: .showing(.token), .store)
        row(.tokenOverdue, from: sent, to: .sent(.overdue), .store)
        row(.listedClosed(.dismissed, endsToken: false), from: listable, to: .closed(.dismissed), taken)
        row(.listedClosed(.ended, endsToken: true), from: listable, to: .closed(.ended), [taken, .endToken])
        row(.withdrawn(endsToken: false), from: listable, to: .withdrawn, [taken, .storeCard])
        row(.withdrawn(endsToken: true), from: listable, to: .withdrawn, [taken, .storeCard, .endToken])
        row(.misdirected, from: live, to: .failed(.noStartToken), [.unsubscribe, .store])
        row(.dropped, from: live, to: .failed(.phoneFull), [taken, .endToken, .storeCard])
        row(.endedForSuccessor, from: live, to: .sent(.accepted), [.endToken, .store, .storeCard, .flush])
        row(.signedOut, from: live, to: .signedOut, [.recallStart, .store, .storeCard])
        row(.tokenSignedOut, from: [.showing(.token)], to: .signedOut, [.store, .storeCard, .review, .flush])
        row(.revoked(.user), from: Self.phases, to: .revoked(.user), [taken, .endToken, .storeCard])
        row(.movedAway, from: Self.phases, to: .withdrawn, [.unsubscribe, .store, .storeCard])
        row(.erased, from: Self.phases, to: .closed(.ended), .store)
    }

    @Test func aFirstStart() {
        let retired = first.retired(as: .withdrawn)
        let kept: CardMarks = [.ofTopic, .hadFallback]
        row(
            .init(.withdrawn, marks: CardMarks(rawValue: 255), card: retired), .chosen,
            .init(.sending, marks: kept, since: now, card: retired), [.store, .endRetiredToken])
        row(.init(), .chosen, .init(.sending, since: now), .store)
        row(
            .init(), .adopted(nil), .init(.showing(.token), marks: .tokenReported, since: now),
            .store)
        row(.init(), .fallbackSent, .init(marks: .hadFallback, since: now), .store)
        row(
            .init(.sending), .offered(Card(isOnChannel: true), .first),
            .init(.sending, marks: [.sent, .onChannel], since: now), .store)
        row(
            .init(.sending, card: retired), .offered(Card(generation: 3), .first),
            .init(.sending, marks: .sent, since: now, card: Card(generation: 3, floor: 3)),
            [.store, .storeCard])
        row(
            .init(.sending, card: first), .offered(Card(generation: 2), .first),
            .init(.sending, marks: .sent, since: now, card: Card(generation: 2)),
            [.store, .storeCard])
        row(
            .init(.sending, card: first), .offered(Card(), .first),
            .init(.sending, marks: .sent, since: now),
            [.store, .storeCard])
    }

    @Test func theAnswerToAFirstStart() {
        let (channel, refused): (CardMarks, CardPhase) = ([.sent, .onChannel], .failed(.refused(reason: "why")))
        let rows: [(CardPhase, CardMarks, StartAnswer, CardPhase, CardMarks, CardEffects)] = [
            (.sending, .sent, .accepted, .sent(.accepted), [.sent, .accepted], []),
            (.sending, channel, .accepted, .showing(.channel), [channel, .accepted], []),
            (.sending, .sent, .unknown, .sent(.unknown), .sent, []),
            (.sending, channel, .unknown, .sent(.unknown), channel, []),
            (.sending, channel, .refused(reason: "why"), refused, channel, .considerFallback),
            (.sending, channel, .expired(reason: "why"), refused, [], []),
            (.sending, channel, .givenBack(former: nil, reason: "why"), refused, [], []),
            (.sending, channel, .givenBack(former: nil, reason: nil), .waiting, [], .flush),
            (.showing(.token), .sent, .refused(reason: "why"), .showing(.token), .sent, []),
            (.closed(.dismissed), .sent, .accepted, .closed(.dismissed), [.sent, .accepted], []),
        ]
        for (phase, marks, answer, next, nextMarks, effects) in rows {
            let (before, after) = (
                CardRecord(phase, marks: marks), CardRecord(next, marks: nextMarks, since: now)
            )
            row(before, .answered(answer, .first, subscribes: true), after, [.store, effects])
            row(before, .answered(answer, .first, subscribes: false), after, [.store, .awaitToken, effects])
        }
    }

    @Test func aReplacementKeepsWhatItNeedsOfItsPredecessor() {
        let (plain, busy) = (Card(generation: 4, floor: 2), Card(generation: 4, confirmed: 3, attempts: 2, repeats: 1))
        let rows: [(Card, StartPurpose, Card)] = [
            (
                plain, .replacement,
                Card(generation: 5, confirmed: 4, predecessorDistance: 1, floor: 2, notes: .predecessor)
            ),
            (busy, .renewal(attempt: 3), Card(generation: 5, confirmed: 3, attempts: 3)),
            (busy, .repeated, Card(generation: 5, confirmed: 3, attempts: 1, repeats: 2, notes: .predecessor)),
        ]
        for (former, purpose, next) in rows {
            let before = CardRecord(.showing(.token), card: former)
            row(before, .offered(Card(generation: 5), purpose), .init(.showing(.token), card: next), .storeCard)
        }
    }

    @Test func theAnswerToAReplacement() {
        func answered(_ answer: StartAnswer) -> CardEvent { .answered(answer, .replacement, subscribes: false) }
        let new = Card(expiresAt: now, generation: 2, confirmed: 1, notes: .predecessor)
        let token = CardRecord(.showing(.token), card: new)
        row(token, answered(.accepted), token, [])
        row(.init(.closed(.dismissed), card: new), answered(.accepted), .init(.closed(.dismissed), card: new), [])
        let channel = CardRecord(.showing(.channel), marks: .onChannel, card: new)
        let pending = CardRecord(.sent(.accepted), marks: .accepted, since: now, card: new)
        let overdue = CardRecord(.sent(.overdue), card: new)
        row(overdue, answered(.accepted), pending, [.store, .awaitToken])
        row(overdue, .answered(.accepted, .repeated, subscribes: true), pending, .store)
        row(channel, answered(.accepted), channel, [])
        row(channel, answered(.refused(reason: "why")), channel, [])

        let broadcast = CardRecord(.sent(.unknown), card: Card(generation: 2, attempts: 1, isOnChannel: true))
        let arrived = Card(expiresAt: now, generation: 2, confirmed: 2, isOnChannel: true)
        row(broadcast, answered(.unknown), broadcast, [])
        row(
            broadcast, answered(.accepted),
            .init(
                .showing(.channel), marks: [.accepted, .onChannel], since: now, card: arrived),
            [.store, .storeCard])

        let (back, restored): (CardEffects, CardPhase) = ([.storeCard, .flush], .showing(.token))
        row(token, answered(.givenBack(former: first, reason: nil)), .init(restored, card: first), back)
        let renewing = card { $0.attempts = 1 }
        row(
            token, answered(.givenBack(former: renewing, reason: nil)),
            .init(restored, card: card { $0.confirmed = 1 }), back)
        let restarted = CardRecord(restored, card: new.retired(as: .restarted))
        row(restarted, answered(.givenBack(former: first, reason: nil)), restarted, .flush)
    }

    @Test func signsOfTheCard() {
        let (new, arrived) = (Card(generation: 3, confirmed: 1, attempts: 2), Card(generation: 3, confirmed: 3))
        let joined = CardRecord(
            .showing(.token), marks: .tokenReported, since: now, card: arrived)
        row(
            .init(.showing(.channel), marks: .onChannel, card: new), .successorRegistered(generation: nil), joined,
            [.store, .storeCard, .flush])
        row(
            .init(.showing(.token), card: new), .successorRegistered(generation: 2),
            .init(.showing(.token), card: Card(generation: 3, confirmed: 2, attempts: 2)), [.storeCard, .flush])
        row(.init(.closed(.ended)), .tokenRegistered(generation: nil, isCertain: true), .init(.closed(.ended)), [])
        row(
            .init(.sent(.accepted), card: new), .subscribed,
            .init(.showing(.token), marks: .subscribedByStart, since: now, card: arrived),
            [.store, .storeCard])
        row(joined, .subscribed, joined, [])
        row(.init(.signedOut, card: new), .subscribed, .init(.signedOut, card: new), [])

        let entered: CardEffects = [.store, .storeCard, .awaitToken]
        row(
            .init(.sent(.overdue), card: Card(generation: 3, repeats: 2)), .listedRunning(hasToken: false),
            .init(.sent(.overdue), card: arrived), .storeCard)
        row(
            .init(.showing(.token), card: new), .listedRunning(hasToken: true),
            .init(.showing(.token), card: Card(generation: 3, confirmed: 1, notes: [.predecessor, .listed])), .storeCard
        )
        for (hasToken, next): (Bool, CardPhase) in [(true, .showing(.token)), (false, .sent(.accepted))] {
            let after = CardRecord(next, marks: .accepted, since: now, card: arrived)
            row(.init(.closed(.ended), card: arrived), .listedRunning(hasToken: hasToken), after, entered)
        }
        row(
            .init(.sent(.unknown), card: Card(generation: 3, attempts: 1, isOnChannel: true)),
            .listedRunning(hasToken: true),
            .init(
                .showing(.channel), marks: .accepted, since: now,
                card: Card(generation: 3, confirmed: 3, isOnChannel: true)), entered)
    }

    @Test func theCardGoes() {
        let busy = Card(generation: 3, attempts: 1, repeats: 2)
        let retired = Card(generation: 3, floor: 4, fate: .withdrawn, notes: .predecessor)
        let restarted = Card(generation: 3, floor: 4, fate: .restarted, notes: .predecessor)
        let dismissed = CardRecord(.closed(.dismissed), since: now)
        row(.init(.showing(.token)), .reportedClosed(.dismissed), dismissed, .store)
        row(.init(.showing(.token)), .listedClosed(.dismissed, endsToken: false), dismissed, [taken, .reportDismissal])
        row(dismissed, .reportedClosed(.ended), dismissed, [])
        row(dismissed, .listedClosed(.dismissed, endsToken: false), dismissed, taken)
        row(
            .init(.showing(.token)), .listedClosed(.ended, endsToken: false),
            .init(.closed(.ended), since: now), taken)
        row(
            .init(.sending, card: retired), .reportedClosed(.ended),
            .init(.withdrawn, since: now, card: retired),
            .store)
        row(
            .init(.showing(.token)), .tokenSignedOut, .init(.signedOut, since: now),
            [.store, .flush])
        row(
            .init(.showing(.token)), .movedAway, .init(.closed(.ended), since: now),
            [.unsubscribe, .store, .storeCard])

        let (revoked, ended) = (
            CardRecord(.revoked(.user), since: now, card: retired),
            taken.union([.endToken, .storeCard])
        )
        row(.init(.showing(.token), card: busy), .revoked(.user), revoked, ended)
        row(revoked, .revoked(.device), revoked, ended)
        row(revoked, .reportedClosed(.dismissed), revoked, .store)
        let made = Card(sentAt: now, floor: 1, fate: .withdrawn)
        row(.init(), .revoked(.device), .init(.revoked(.device), since: now, card: made), ended)

        let again: CardEffects = [.storeCard, .review]
        row(.init(.showing(.token), card: busy), .restarted, .init(.showing(.token), card: restarted), again)
        row(
            .init(.closed(.dismissed), card: busy), .restarted,
            .init(.withdrawn, since: now, card: restarted), again)
        row(.init(.revoked(.user), card: retired), .restarted, .init(.withdrawn, card: restarted), again)
        row(
            .init(card: first), .clockCorrected,
            .init(
                card: card {
                    ($0.sentAt, $0.expiresAt) = (now, now + 2)
                }),
            .storeCard)
    }

    @Test func aRecordIsInherited() {
        let above = card { $0.generation = 4 }.retired(as: .withdrawn)
        let rows: [(CardPhase, Card?, keepsCard: Bool, CardPhase, Card?)] = [
            (.sent(.accepted), first, true, .sent(.accepted), first),
            (.sending, first, true, .sent(.unknown), first),
            (.sending, nil, true, .showing(.token), nil),
            (.showing(.channel), nil, true, .showing(.channel), nil),
            (.showing(.token), first, false, .withdrawn, above),
            (.withdrawn, first.retired(as: .restarted), true, .withdrawn, above),
            (.closed(.dismissed), first, false, .closed(.dismissed), first),
            (.closed(.dismissed), nil, true, .closed(.dismissed), nil),
        ]
        for (phase, card, keepsCard, next, nextCard) in rows {
            let former = CardRecord(phase, marks: CardMarks(rawValue: 255), card: card)
            row(
                .init(card: Card(generation: 4)), .inherited(former, keepsCard: keepsCard),
                .init(next, marks: [.ofTopic, .onChannel], since: now, card: nextCard),
                [.store, .storeCard, .awaitToken, card == nil ? [] : .review])
        }
    }

    @Test func aSubscriberCountsOnceItsStartHasHadAResponse() {
        let row = Table(usual: .started) { $0.sent.hasSubscribed($0.card.generation) }
        row("after a crash", false) { $0.apply(.answerLost) }
        row("only listed", false) { $0.apply(.listedRunning(hasToken: false)) }
        row("subscribed", true) { $0.apply(.subscribed) }
        row("but not its successor", false) {
            $0.apply(.subscribed)
            $0.apply(.offered(Card(sentAt: now, generation: 2), .replacement))
        }
    }

    @Test func aStartKeepsItsTimeIfTheClockIsSetBackBeforeTheResponse() {
        var record = CardRecord(.sending, marks: .sent, since: now + 20_000)
        _ = record.apply(.answerLost, now: now)
        #expect(record.phase == .sent(.unknown) && record.since == now + 20_000)
    }

    /// A first card skips the generations that its phone has listed, as before the activity was forgotten.
    @Test func aLaterGenerationMissesAnAlertUnlessAnEarlierCardMayHaveRung() {
        func hasMissed(_ card: Card) -> Bool {
            CardRecord(.sent(.accepted), marks: .sent, since: now, card: card).hasMissedAlert(dueAt: now)
        }
        #expect(hasMissed(Card(sentAt: now - 50, generation: 2)))
        #expect(!hasMissed(Card(sentAt: now + 50, generation: 2)))
        #expect(!hasMissed(Card(sentAt: now - 50, generation: 2, notes: .predecessor)))
    }
}
