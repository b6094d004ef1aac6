internal import Codes
internal import LiveActivity
internal import Wire

/// Asks for an activity's state with `get`. The response must be no older than what was acknowledged before (I26).
final class StateReader {
    /// The first fault in a response.
    private(set) var problem: String?
    private var isBusy: Bool = false
    private let context: CallerContext

    init(_ context: CallerContext) { self.context = context }

    /// The cluster has forgotten the runs before `firstRun`.
    func step(acknowledged: Int?, firstRun: Int, _ feed: Feed, _ dice: inout Dice) {
        guard !isBusy, dice.chance(perMille: 100), let target = context.target() else { return }
        let oldest: Int = feed.readings.first { $0.run >= firstRun }?.number ?? 0
        let owed: Int? = acknowledged.flatMap { $0 >= oldest ? $0 : nil }
        isBusy = true
        context.requests.send(expecting: [.unknownKey]) {
            .get(Get(sequence: $0, target: target))
        } completion: { [unowned self] response in
            isBusy = false
            problem = problem ?? problem(with: response, owed: owed, oldest: oldest)
        }
    }

    private func problem(with response: GatewayMessage, owed: Int?, oldest: Int) -> String? {
        guard case .state(let state) = response else { return owed.map { "is unknown after the ack of state \($0)" } }
        context.use.record(.get)
        guard let number = StoryPush(to: "", body: state.payload).number else {
            return state.event == .end ? nil : "is read without a state"
        }
        // An admin's end during a pause carries what the cards show, and not the state that was held back.
        let isAdminEnd: Bool = state.id.description == "carillon-admin-end"
        if isAdminEnd, context.use.drawn.contains(.pauses), number >= oldest { return nil }
        if number < oldest { return "is read with state \(number), which was forgotten" }
        return owed.flatMap { number < $0 ? "is read with state \(number) after the ack of state \($0)" : nil }
    }
}
