import CarillonActivityTypes
import CarillonClockLiterals
import CarillonPrimitives
import Codes
import Testing
import Wire

/// Every phase of a run against every kind of call. The run has the name 1, the revision 5 and the type 1, and run 9
/// has ended before it.
@Suite struct RunPhaseTests {
    private static let now: WallTime = 1_800_000_000_000

    enum Phase: CaseIterable {
        case unused, open, restored, lapsed, cutShort, justEnded, endedLongAgo, endUnsent, reset, mayReopen
    }

    enum Call: CaseIterable {
        case put, samePut, putOfRun, putOfNextRun, putOfPastRun, oldPut, putOfOtherType, putForWaitingCard
        case end, endOfRun, endOfOtherRun, endOfPastRun, oldEnd, endThatAllowsReopen
    }

    /// The columns are the cases of `Phase`. A refusal is in capitals.
    private static let table: [Call: String] = [
        .put: "            opens  update   update   resumes ENDED   ENDED  opens  ENDED  opens     opens",
        .samePut: "        opens  skip     update   resumes ENDED   ENDED  opens  ENDED  opens     opens",
        .putOfRun: "       opens  update   update   resumes ENDED   ENDED  ENDED  ENDED  resumes   ENDED",
        .putOfNextRun: "   opens  replaces replaces opens   opens   opens  opens  opens  opens     opens",
        .putOfPastRun: "   opens  ENDED    ENDED    ENDED   ENDED   ENDED  ENDED  ENDED  opens     ENDED",
        .oldPut: "         opens  OLD      OLD      OLD     OLD     OLD    OLD    OLD    opens     OLD",
        .putOfOtherType: " opens  TYPE     TYPE     resumes ENDED   ENDED  opens  ENDED  opens     opens",
        .putForWaitingCard: "opens skip    update   resumes holds   holds  opens  holds  opens     opens",
        .end: "            end    end      end      close   confirm skip   skip   end    undoReset skip",
        .endOfRun: "       end    end      end      close   confirm skip   skip   end    retire    skip",
        .endOfOtherRun: "  end    retire   retire   retire  retire  retire retire retire retire    retire",
        .endOfPastRun: "   end    skip     skip     skip    skip    skip   skip   skip   retire    skip",
        .oldEnd: "         end    OLD      OLD      close   confirm skip   skip   end    undoReset skip",
        .endThatAllowsReopen: "end end     end      close   confirm waive  waive  end    undoReset skip",
    ]

    @Test(arguments: Call.allCases) func everyPhaseDecidesTheCall(_ call: Call) throws {
        let expected = try #require(Self.table[call]).split(separator: " ").map(String.init)
        #expect(Phase.allCases.map { decide(call, in: $0) } == expected)
    }

    @Test(arguments: [
        (Phase.open, Call.end, RunClosure.byEvent), (.open, .endThatAllowsReopen, .waived),
        (.lapsed, .end, .confirmed(at: now)), (.lapsed, .endThatAllowsReopen, .waived),
        (.cutShort, .end, .confirmed(at: now - 1_000)), (.cutShort, .endOfOtherRun, .byEvent),
        (.justEnded, .endThatAllowsReopen, .waived), (.reset, .end, .confirmed(at: now)),
        (.reset, .endThatAllowsReopen, .waived),
    ])
    func anEndClosesTheRun(_ phase: Phase, _ call: Call, _ closure: RunClosure) {
        let rules = rules(call, in: phase)
        #expect(rules.memory(after: rules.decideEnd()).closure == closure)
    }

    @Test func theStoredFormIsThatOfEarlierReleases() {
        var memory = RunMemory()
        memory.closure = .waived
        memory.audience = .held(7, formerRunEndedAt: 1_000)
        let record = memory.record(newestDueAt: Self.now)
        #expect((record.endedAt, record.audience, record.grownAt) == (Self.now.milliseconds - 120_000, ~7, 1_000))

        var call = PutDigest()
        call.audience = 7
        let read = RunMemory(record, newestDueAt: Self.now, call: call)
        #expect(read.closure == memory.closure && read.audience == memory.audience)
        #expect(RunMemory(record, newestDueAt: Self.now, call: nil).record(newestDueAt: Self.now) == record)
    }

    @Test(arguments: Phase.allCases) func aMemoryComesBackFromItsRow(_ phase: Phase) throws {
        let memory = rules(.put, in: phase).memory
        let record = try #require(RunRecord(stored: memory.record(newestDueAt: Self.now - 1_000).stored[...]))
        #expect(RunMemory(record, newestDueAt: Self.now - 1_000, call: nil) == memory)
    }

    private func decide(_ call: Call, in phase: Phase) -> String {
        let rules = rules(call, in: phase)
        if "\(call)".lowercased().contains("end") {
            return switch rules.decideEnd() {
            case .refuse(let refusal): name(of: refusal)
            case .confirm: "confirm"
            case let decision: "\(decision)"
            }
        }
        return switch rules.decidePut(timelineEnd: nil, hasWaitingCards: call == .putForWaitingCard) {
        case .refuse(let refusal): name(of: refusal)
        case .open(.follows): "opens"
        case .open(let succession): "\(succession)"
        case .openForWaitingCards: "holds"
        case let decision: "\(decision)"
        }
    }

    private func name(of refusal: PutRefusal) -> String {
        [Code.ended: "ENDED", .superseded: "OLD", .badField: "TYPE"][refusal.fault.code] ?? refusal.fault.code.slug
    }

    private func rules(_ kind: Call, in phase: Phase) -> PutRules {
        var call = PutDigest()
        (call.content, call.audience, call.attributesType) = (2, 1, 1)
        switch kind {
        case .samePut, .putForWaitingCard: call.content = 1
        case .putOfRun, .endOfRun: call.run = 1
        case .putOfNextRun, .endOfOtherRun: call.run = 2
        case .putOfPastRun, .endOfPastRun: call.run = 9
        case .putOfOtherType: call.attributesType = 2
        case .endThatAllowsReopen: call.allowsReopen = true
        case .put, .oldPut, .end, .oldEnd: break
        }
        let (memory, runPhase) = state(phase)
        let revision: Int64? = kind == .oldPut || kind == .oldEnd ? 4 : nil
        return PutRules(call: call, revision: revision, memory: memory, phase: runPhase, now: Self.now)
    }

    private func state(_ phase: Phase) -> (RunMemory, RunPhase) {
        var memory = RunMemory()
        if phase == .unused { return (memory, .unused) }
        (memory.run, memory.content, memory.audience, memory.attributesType) = (1, 1, .started(1), 1)
        memory.addPastRun(9)
        memory.raiseRevision(to: 5)
        if phase == .open || phase == .restored { return (memory, .open(isShown: phase == .open)) }
        if phase == .reset { memory.reset(hasEnded: true, keepsEndedRuns: false) }
        if phase == .mayReopen { memory.closure = .waived }
        let end = RunPhase.End(
            at: WallTime(milliseconds: Self.now - (phase == .endedLongAgo ? 60_000 : 1_000)),
            isSent: phase != .endUnsent,
            isAdmins: phase == .cutShort || phase == .reset)
        return (memory, RunPhase(after: end, isAutomatic: phase == .lapsed, closure: memory.closure))
    }
}
