import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Wire

@testable import CarillonActivityTypes

/// An owner with fans, a coordinator that creates channels, and lanes that hold pushes until the test responds.
struct Stadium {
    struct Push {
        let item: PushItem
        let destination: Destination

        var address: String { String(decoding: destination.address, as: UTF8.self) }
        func has(_ text: String) -> Bool { String(decoding: item.payload, as: UTF8.self).contains(text) }
    }

    var driver = CoreDriver()
    var createsChannels = true
    var inLanes: [Push] = []
    var arrived: [Push] = []
    var effects: [OwnerEffect] = []

    var starts: [Push] { arrived.filter { $0.destination.kind == .startToken } }
    var started: [String] { starts.map(\.address).sorted() }
    var unwantedChannels: [Key] { effects.compactMap { if case .channelUnwanted(let key) = $0 { key } else { nil } } }

    static func fan(_ user: String, os: String = "18.2", topics: [String] = ["red"], token: Bool = true) -> DeviceUpdate
    {
        var fan = DeviceUpdate(name: DeviceName(app: 0, user: Array(user.utf8), device: Array("iphone".utf8)))
        (fan.traits.osVersion, fan.topics) = (Array(os.utf8), topics.map { Array($0.utf8) })
        if token { fan.tokens = [DeviceUpdate.Token(CoreDriver.startToken(user))] }
        return fan
    }

    static func event(_ id: String, _ kind: EventKind = .update) -> PublishInput {
        var input = CoreDriver.event(id, kind)
        let start =
            kind == .start ? #","attributes-type":"Score","attributes":{},"alert":{"title":"Go","body":"b"}"# : ""
        input.payload = Array(#"{"aps":{"event":"\#(kind.name)","content-state":{"s":"state-\#(id)"}\#(start)}}"#.utf8)
        input.layout = PayloadLayout(stampOffset: 8, stampLength: 0, stampInsertion: .beforeMembers)
        return input
    }

    static func start(_ id: String = "s", topics: [String] = ["red"]) -> PublishInput {
        var input = start(id, user: "")
        input.targets = StartTargets(topics: topics.map { Array($0.utf8) })
        return input
    }

    static func start(_ id: String, user: String) -> PublishInput {
        var input = event(id, .start)
        input.audience = StartAudience(user: Array(user.utf8), attributesType: CoreDriver.type)
        return input
    }

    @discardableResult mutating func send(_ input: OwnerInput) -> [OwnerEffect] {
        let out = driver.send(input) + driver.commit()
        handle(out)
        return out
    }

    @discardableResult mutating func publish(_ event: PublishInput) -> [String] { send(.publish(event)).refusals }

    mutating func add(_ fans: [DeviceUpdate]) {
        for first in stride(from: 0, to: fans.count, by: 1_000) {
            send(.devices(DeviceInput(origin: 1, .update(Array(fans[first...].prefix(1_000))))))
        }
    }

    mutating func reportToken(of user: String, end: ActivityEnd? = nil) {
        let input = RegisterInput(
            origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("t" + user), user: Array(user.utf8),
            device: Array("iphone".utf8))
        send(end == nil ? .register(input) : .unregister(input, end: end))
    }

    mutating func wait(_ milliseconds: Int64) { handle(driver.wait(milliseconds: milliseconds)) }

    mutating func respond(_ outcome: LaneReport.Outcome = .accepted, count: Int = .max) {
        let pushes = Array(inLanes.prefix(count))
        inLanes.removeFirst(pushes.count)
        if outcome == .accepted || outcome == .unknown { arrived += pushes }
        send(.report(pushes.map { LaneReport($0.item, to: $0.destination, outcome) }))
    }

    /// Lets APNs accept everything for three seconds.
    mutating func run() {
        for _ in 0..<30 {
            respond()
            wait(100)
        }
    }

    /// What the lanes had may all have arrived.
    mutating func crash() {
        (arrived, inLanes) = (arrived + inLanes, [])
        driver.restart()
        handle(driver.effects + driver.commit())
    }

    mutating func handOff() {
        driver.core.handoff.pause(driver.core.shard(of: CoreDriver.activity()))
        respond(.superseded)
        crash()
    }

    private mutating func handle(_ out: [OwnerEffect]) {
        effects += out
        for (item, destinations) in out.offers where !item.isRecall {
            inLanes += destinations.map { Push(item: item, destination: $0) }
        }
        for case .channelWanted(let key, let policy, _) in out where createsChannels {
            driver.makeChannel(key, id: key.name.hasSuffix("/muted") ? "TVU=" : "Q0g=", policy: policy)
            handle(driver.effects + driver.commit())
        }
    }
}
